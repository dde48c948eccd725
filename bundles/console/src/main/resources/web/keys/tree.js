// The tree of keys. It remembers its open folders for the tab, and follows creations and deletions.
import { sleep } from "../api.js";
import { brief, decode, range, show } from "../bytes.js";
import { button, count, failure, fill, h, muted } from "../dom.js";
import { readableRanges } from "../permissions.js";
import { keysHref } from "../routes.js";
import { watch } from "../watch.js";
import { listLevel } from "./listing.js";

const OPEN_FOLDERS_MAX = 100;
const REFRESH_MILLIS = 500;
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
    Object.assign(this, { prefix, tree, pages: 1, stale: false, entries: new Map(), list: h("ul"), note: h("div") });
    this.element = h("div", {}, this.list, this.note);
    fill(this.note, muted("Loading…"));
    this.read();
  }

  async read() {
    const turn = (this.turn = {});
    this.stale = false;
    try {
      const names = [];
      let next = "";
      for (let page = 0; page < this.pages && next !== undefined; page++) {
        const listed = await listLevel(this.prefix, next);
        names.push(...listed.names);
        next = listed.next;
      }
      if (turn === this.turn) this.draw(names, next !== undefined);
    } catch (error) {
      this.stale = error.status !== 403;
      fill(this.note, failure(error));
    }
  }

  draw(names, hasMore) {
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
    const more = () => {
      this.pages++;
      this.read();
    };
    const empty = this.prefix ? "No keys with this prefix." : "There are no keys yet.";
    fill(this.note, hasMore ? button("Show more", more) : !names.length && muted(empty));
    this.mark();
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

/** Reads stale levels again, in at most a fifth of the time. */
async function refresh(root, signal) {
  while (!signal.aborted) {
    const began = Date.now();
    for (const level of root.levels()) if (level.stale && !signal.aborted) await level.read();
    await sleep(Math.max(REFRESH_MILLIS, 4 * (Date.now() - began)));
  }
}

function follow(root, notice, signal) {
  const requests = readableRanges(root.prefix).map(([from, to]) => range(from, to));
  const invalidate = (affects) => [...root.levels()].filter(affects).forEach((level) => (level.stale = true));
  const onEvent = ({ type, kv }) => {
    const key = decode(kv.key);
    if (type === "DELETE" || kv.version === "1") invalidate((level) => key.startsWith(level.prefix));
  };
  // What changed before the watch began, or was compacted unseen, is found by reading again.
  watch(requests, signal, notice, { onEvent, onLive: (isLive) => isLive && invalidate(() => true) });
}

/** Fills an element with the tree of a prefix. Returns a function that marks a key, and opens its folders. */
export function keyTree(element, prefix, signal) {
  const tree = { prefix, selected: "" };
  const root = new Level(prefix, tree);
  const notice = h("div");
  fill(element, notice, root.element);
  follow(root, notice, signal);
  refresh(root, signal);
  return (key) => {
    if (key !== tree.selected) {
      for (let at = key.indexOf("/", 1); at > 0; at = key.indexOf("/", at + 1)) remember(key.slice(0, at + 1), true);
    }
    tree.selected = key;
    for (const level of root.levels()) level.mark();
  };
}
