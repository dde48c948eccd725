// The live watch of a prefix.
import { decode, parseKey, preview, range } from "../bytes.js";
import { bad, button, card, field, fill, form, h, input, muted, table } from "../dom.js";
import { news } from "../heartbeat.js";
import { panel } from "../panel.js";
import { readableRanges } from "../permissions.js";
import { changedHref, go, keyLink } from "../routes.js";
import { readChanges, watchableRevision } from "../watch.js";
import { looksSecret } from "./viewer.js";

const EVENTS_MAX = 200;
const PREVIEW_BYTES = 120;
// A window that was hidden, or cannot keep up, skips older changes.
const REVISIONS_BEHIND_MAX = 10000;

function describe({ type = "PUT", kv }) {
  const [key, value] = [decode(kv.key), decode(kv.value)];
  const text = value && looksSecret(key, value) ? "(hidden)" : preview(value, PREVIEW_BYTES);
  return { revision: Number(kv.mod_revision), type, key, text };
}

const latestOf = (events) => events.sort((a, b) => b.revision - a.revision).slice(0, EVENTS_MAX);

/** Returns a function that gives the latest changes below a prefix since its first call. */
function changesBelow(prefix) {
  let [seen, events, gap] = [null, [], 0];
  return async () => {
    const requests = readableRanges(prefix).map(([from, to]) => range(from, to));
    const latest = news.revision;
    if (seen === null || latest <= seen) {
      const revision = await watchableRevision(requests);
      // The revision goes back when the member is started on older or new data.
      seen = Math.min(revision, seen === null ? revision : seen);
      events = events.filter((event) => event.revision <= seen);
      return { events, gap };
    }
    const after = Math.max(seen, latest - REVISIONS_BEHIND_MAX);
    let added = [];
    const { revision, compacted } = await readChanges(requests, after, latest, (event) => {
      if (added.push(describe(event)) > 2 * EVENTS_MAX) added = latestOf(added);
    });
    gap = compacted || (after > seen ? after + 1 : gap);
    [seen, events] = [revision, latestOf([...added, ...events])];
    return { events, gap };
  };
}

function changeTable({ events, gap }) {
  const rows = events.map(({ revision, type, key, text }) => [revision, type, keyLink(key), text]);
  return [
    muted(`Watching. The latest ${EVENTS_MAX} changes are shown.`),
    gap > 0 &&
      bad(`Changes before revision ${gap} may be missing: they were compacted or skipped while the watch paused.`),
    h("div", { id: "events", class: "tree" }, table(["Revision", "Event", "Key", "Value"], rows, "No changes yet.")),
  ];
}

/** Its view is `watch=yes&under=PREFIX`. The changes stay on the page when the watch is stopped. */
export function eventsCard() {
  const [prefix, changes] = [input("watch"), h("div")];
  let watched;
  const showView = (view) => {
    const wanted = view.watch ? view.under || "" : null;
    if (wanted === watched) return;
    watched = wanted;
    if (wanted === null) return fill(changes, muted("Not watching."), changes.querySelector("#events"));
    prefix.value = wanted;
    fill(changes, panel(changesBelow(parseKey(wanted)), changeTable));
  };
  const start = () => void go(changedHref({ watch: "yes", under: prefix.value }));
  const controls = form("Watch", h("div"), start, field("Prefix", prefix));
  controls.append(button("Stop", () => go(changedHref({ watch: "", under: "" }))));
  return { element: card("Live watch", controls, changes), showView };
}
