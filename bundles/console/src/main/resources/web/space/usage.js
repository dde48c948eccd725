// Usage by prefix.
// Measuring reads every current key and value below the prefix, about 2 MiB at a time, and does not count history.
import { brief, decode, parseKey, show } from "../bytes.js";
import {
  button,
  card,
  count,
  failure,
  field,
  fill,
  form,
  h,
  input,
  muted,
  names,
  plural,
  progress,
  size,
  table,
} from "../dom.js";
import { news } from "../heartbeat.js";
import { panel } from "../panel.js";
import { rangePages } from "../ranges.js";
import { go, href } from "../routes.js";

const GROUPS_MAX = 5000;
const SEGMENTS_MAX = 50;
const ROWS_MAX = 40;

/** The prefix one level below `parent` that holds a key; `parent` itself for a key directly in it. */
const groupOf = (key, parent) => key.slice(0, key.indexOf("/", Math.max(parent.length, 1)) + 1) || parent;

/** Adds a key to a group of a map. Groups beyond the limit are counted together under null. */
function add(groups, name, bytes, limit) {
  const key = groups.has(name) || groups.size < limit ? name : null;
  if (!groups.has(key)) groups.set(key, { name: key, bytes: 0, keys: 0, inner: new Map() });
  const group = groups.get(key);
  group.bytes += bytes;
  group.keys++;
  return group;
}

/** Reads the keys and values of a prefix in pages, and reports the sums after each. */
async function scan(prefix, signal, report) {
  const groups = new Map();
  let [keys, revision] = [0, 0];
  for await (const page of rangePages(prefix, { serializable: true }, signal)) {
    revision = revision || Number(page.header.revision);
    const all = keys + Number(page.count || 0);
    for (const kv of page.kvs) {
      const key = decode(kv.key);
      const bytes = key.length + decode(kv.value).length;
      const name = groupOf(key, prefix);
      add(add(groups, name, bytes, GROUPS_MAX).inner, groupOf(key, name), bytes, SEGMENTS_MAX);
      keys++;
    }
    report(groups, keys, all);
  }
  return { keys, revision };
}

/** Measuring is too costly to be repeated unasked, so the figures say when they may be old. */
function measured({ keys, revision }) {
  const warning = "Keys have changed since, so these figures may be out of date. Measure again.";
  return [
    muted(`Measured ${plural(keys, "key")}, without their history. Each segment of a bar is a prefix one level down.`),
    panel(
      () => news.revision > revision,
      (changed) => changed && h("p", { class: "bad" }, warning),
    ),
  ];
}

const usageHref = (prefix) => href("space", { measure: "yes", prefix });

function picture(groups, prefix) {
  const largestFirst = (map) => [...map.values()].sort((a, b) => b.bytes - a.bytes);
  const sorted = largestFirst(groups);
  const rows = sorted.slice(0, ROWS_MAX).map((group) => {
    const bar = h(
      "div",
      { class: "bar" },
      largestFirst(group.inner).map((part) => {
        const segment = h("span", {
          title: `${part.name === null ? "others" : brief(part.name)}: ${size(part.bytes)}`,
        });
        segment.style.flex = `${part.bytes} 1 0`;
        return segment;
      }),
    );
    bar.style.width = `${(100 * group.bytes) / sorted[0].bytes}%`;
    const name =
      group.name === null
        ? "(other prefixes)"
        : group.name === prefix
          ? "(keys at this level)"
          : names(h("a", { href: usageHref(show(group.name)) }, brief(group.name)));
    return [name, bar, size(group.bytes), count(group.keys)];
  });
  return [
    table(["Prefix", "Share", "Size", "Keys"], rows, "No keys with this prefix."),
    sorted.length > ROWS_MAX && muted(`The largest ${ROWS_MAX} of ${count(sorted.length)} prefixes are shown.`),
  ];
}

export function usageCard(signal) {
  const prefix = input("prefix");
  const [state, bars] = [h("div"), h("div", { id: "usage" })];
  let running = new AbortController();
  signal.addEventListener("abort", () => running.abort());
  const measure = async (bytes) => {
    running.abort();
    const mine = (running = new AbortController());
    prefix.value = show(bytes);
    const counter = h("div", {}, progress("Reading keys…"));
    fill(bars);
    fill(
      state,
      counter,
      button("Stop", () => mine.abort()),
    );
    const result = await scan(bytes, mine.signal, (groups, keys, all) => {
      fill(counter, progress(`Read ${count(keys)} of ${count(all)} keys`, keys, all));
      fill(bars, picture(groups, bytes));
    }).then(measured, (error) => failure(error) || muted("Stopped. The figures are incomplete."));
    if (running === mine) fill(state, result);
  };
  const submit = () => void (go(usageHref(prefix.value)) || measure(parseKey(prefix.value)));
  const element = card("Usage by prefix", form("Measure", h("div"), submit, field("Prefix", prefix)), state, bars);
  const showView = (view) => {
    if (view.measure) return measure(parseKey(view.prefix || ""));
    running.abort();
    running = new AbortController();
    fill(state, muted("Measuring reads every current key and value below the prefix."));
    fill(bars);
  };
  return { element, showView };
}
