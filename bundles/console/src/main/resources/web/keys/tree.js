// The tree of keys. It remembers its open folders for the tab.
import { brief, show } from "../bytes.js";
import { action, count, fill, h, kept, muted } from "../dom.js";
import { panel } from "../panel.js";
import { keysHref } from "../routes.js";
import { listLevel } from "./listing.js";

const OPEN_FOLDERS_MAX = 100;
const openFolders = new Set(JSON.parse(sessionStorage.getItem("folders") || "[]"));

function remember(name, isOpen) {
  openFolders.delete(name);
  if (isOpen) openFolders.add(name);
  if (openFolders.size > OPEN_FOLDERS_MAX) openFolders.delete(openFolders.values().next().value);
  sessionStorage.setItem("folders", JSON.stringify([...openFolders]));
}

/** The names directly below a prefix. Reading it again keeps the elements of those that are still there. */
class Level {
  constructor(prefix, tree) {
    Object.assign(this, { prefix, tree, pages: 1, entries: new Map(), list: kept("names", h("ul")) });
    this.element = panel(
      () => this.read(),
      (listing) => this.render(listing),
    );
  }

  async read() {
    const names = [];
    let next = "";
    for (let page = 0; page < this.pages && next !== undefined; page++) {
      const listed = await listLevel(this.prefix, next);
      names.push(...listed.names);
      next = listed.next;
    }
    return { names, hasMore: next !== undefined };
  }

  render({ names, hasMore }) {
    const entries = new Map(names.map((each) => [each.name, this.entries.get(each.name) || this.entry(each)]));
    this.entries.forEach((entry, name) => entries.has(name) || entry.item.remove());
    this.entries = entries;
    let position = this.list.firstChild;
    for (const { name, keys } of names) {
      const { item, summary } = entries.get(name);
      if (summary) summary.dataset.count = count(keys);
      if (item === position) position = position.nextSibling;
      else this.list.insertBefore(item, position);
    }
    this.mark();
    const empty = this.prefix ? "No keys with this prefix." : "There are no keys yet.";
    const more = hasMore && action("Show more", h("div"), () => void this.pages++);
    return [this.list, more || (!names.length && muted(empty))];
  }

  entry({ name, keys }) {
    const label = brief(name.slice(this.prefix.lastIndexOf("/") + 1) || name);
    if (keys === null) {
      const link = h("a", {}, label);
      return { item: h("li", {}, link), link };
    }
    const [summary, content] = [h("summary", {}, label), h("div")];
    const ontoggle = () => {
      remember(name, entry.details.open);
      entry.level = entry.details.open ? new Level(name, this.tree) : null;
      fill(content, entry.level && entry.level.element);
    };
    const details = h("details", { ontoggle, open: openFolders.has(name) }, summary, content);
    const entry = { item: h("li", {}, details), details, summary, level: null };
    return entry;
  }

  mark() {
    this.entries.forEach(({ link, details }, name) => {
      if (link) {
        link.href = keysHref({ prefix: show(this.tree.prefix), key: show(name) });
        link.setAttribute("aria-current", name === this.tree.selected);
      } else if (openFolders.has(name)) {
        details.open = true;
      }
    });
  }

  /** This level, and all that are open below it. */
  *levels() {
    yield this;
    for (const { level } of this.entries.values()) if (level) yield* level.levels();
  }
}

/** Fills an element with the tree of a prefix. Returns a function that marks a key, and opens its folders. */
export function keyTree(element, prefix) {
  const tree = { prefix, selected: "" };
  const root = new Level(prefix, tree);
  fill(element, root.element);
  return (key) => {
    if (key !== tree.selected) {
      for (let at = key.indexOf("/", 1); at > 0; at = key.indexOf("/", at + 1)) remember(key.slice(0, at + 1), true);
    }
    tree.selected = key;
    for (const level of root.levels()) level.mark();
  };
}
