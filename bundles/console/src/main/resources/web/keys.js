// The Keys page: the tree and the live watch.
import { readableRanges, v3, watch } from "./api.js";
import { decode, parseKey, prefixEnd, range, show } from "./bytes.js";
import { bad, button, card, field, fill, folder, form, h, input, LINK, load, muted, paged, table } from "./dom.js";
import { v2Tree } from "./v2.js";
import { openKey } from "./value.js";

const PAGE = 200;
const REQUESTS_PER_PAGE = 25;
// Each watch holds one of the six connections that a browser opens to a host.
const WATCHES_MAX = 3;
const EVENTS_MAX = 200;
const PREVIEW_BYTES = 120;

/** One page of the names below a prefix. It skips each folder, so its cost does not depend on what folders hold. */
async function children(prefix, cursor) {
  const names = [];
  let requests = 0;
  for (const [from, to] of readableRanges(prefix)) {
    cursor = cursor > from ? cursor : from;
    while (cursor < to) {
      if (names.length >= PAGE || requests++ >= REQUESTS_PER_PAGE) return { names, next: cursor };
      const { kvs = [], more } = await v3("kv/range", {
        ...range(cursor, to),
        limit: PAGE,
        keys_only: true,
        serializable: true,
      });
      for (const key of kvs.map((kv) => decode(kv.key))) {
        if (key < cursor) continue;
        const slash = key.indexOf("/", Math.max(prefix.length, 1));
        const name = slash < 0 ? key : key.slice(0, slash + 1);
        names.push({ name, isFolder: slash >= 0 });
        cursor = slash < 0 ? `${key}\0` : prefixEnd(name);
      }
      if (!more) break;
    }
  }
  return { names };
}

function tree(prefix, open) {
  const label = (name) => show(name.slice(prefix.lastIndexOf("/") + 1) || name);
  return paged(
    async (cursor) => {
      const { names, next } = await children(prefix, cursor || "");
      const items = names.map(({ name, isFolder }) =>
        isFolder ? folder(label(name), () => tree(name, open)) : button(label(name), () => open(name), LINK),
      );
      return { items, next };
    },
    prefix ? "No keys with this prefix." : "There are no keys yet. Enter a key and choose Open key to create it.",
  );
}

/** A controller that also aborts with its page. */
function within(signal) {
  const controller = new AbortController();
  signal.addEventListener("abort", () => controller.abort(), { signal: controller.signal });
  return controller;
}

function watcher(signal) {
  const prefix = input("watch");
  const [state, list] = [h("div", {}, muted("Not watching.")), h("div", { id: "events", class: "tree" })];
  let running = within(signal);
  const start = () => {
    running.abort();
    const mine = (running = within(signal));
    const rows = [];
    let timer = null;
    const draw = () => {
      timer = null;
      if (running === mine) fill(list, table(["Revision", "Event", "Key", "Value"], rows, "No changes yet."));
    };
    const onEvent = ({ type, kv }) => {
      const value = decode(kv.value);
      rows.unshift([
        kv.mod_revision,
        type || "PUT",
        show(decode(kv.key)),
        show(value.slice(0, PREVIEW_BYTES)) + (value.length > PREVIEW_BYTES ? "…" : ""),
      ]);
      rows.splice(EVENTS_MAX);
      timer = timer || setTimeout(draw, 200);
    };
    const onState = (condition, reason) =>
      fill(
        state,
        condition === "live"
          ? muted(`Watching. The latest ${EVENTS_MAX} changes are shown.`)
          : bad(condition === "ended" ? `The watch has ended: ${reason}` : "Disconnected. Reconnecting…"),
      );
    const ranges = readableRanges(parseKey(prefix.value));
    draw();
    fill(
      state,
      ranges.length > WATCHES_MAX
        ? bad("This prefix spans too many of your permissions. Enter a longer one.")
        : muted("Connecting…"),
    );
    if (ranges.length <= WATCHES_MAX)
      ranges.forEach(([from, to]) => watch(range(from, to), mine.signal, onEvent, onState));
  };
  const stop = button("Stop", () => {
    running.abort();
    fill(state, muted("Not watching."));
  });
  const controls = form("Watch", h("div"), start, field("Prefix", prefix));
  controls.append(stop);
  return card("Live watch", controls, state, list);
}

export function keys(main, signal) {
  const prefix = input("prefix");
  const names = h("div", { id: "tree", class: "tree" });
  const detail = h("section", { id: "detail", tabindex: -1 }, muted("Choose a key."));
  let following = within(signal);
  let searched = "";
  const openWith = (produce) => {
    following.abort();
    const mine = (following = within(signal));
    load(detail, () => produce(mine.signal));
    detail.focus();
  };
  const open = (key) => openWith((closed) => openKey(key, closed, list));
  const list = () => load(names, () => tree(searched, open));
  const search = () => {
    searched = parseKey(prefix.value);
    return list();
  };
  const finder = form("Search", h("div"), search, field("Prefix or key", prefix));
  finder.append(button("Open key", () => (prefix.value ? open(parseKey(prefix.value)) : prefix.focus())));
  const v2 = h(
    "div",
    { class: "tree" },
    folder("v2 tree", () => v2Tree("/", openWith)),
  );
  fill(main, h("div", { class: "split" }, card("Keys", finder, names, h("hr"), v2), detail), watcher(signal));
  list();
}
