// The live watch of a prefix.
import { decode, parseKey, range, show } from "../bytes.js";
import { bad, button, card, field, fill, form, h, input, muted, table } from "../dom.js";
import { readableRanges } from "../permissions.js";
import { changedHref, go, keyLink, within } from "../routes.js";
import { watch } from "../watch.js";
import { looksSecret } from "./viewer.js";

const EVENTS_MAX = 200;
const PREVIEW_BYTES = 120;

function eventRow({ type, kv }) {
  const [key, value] = [decode(kv.key), decode(kv.value)];
  const preview = show(value.slice(0, PREVIEW_BYTES)) + (value.length > PREVIEW_BYTES ? "…" : "");
  return [kv.mod_revision, type || "PUT", keyLink(key), value && looksSecret(key, value) ? "(hidden)" : preview];
}

/** Elements that show the changes below a prefix until the signal aborts. */
function followChanges(prefix, signal) {
  const [state, notice, gap] = [h("div", {}, muted("Connecting…")), h("div"), h("div")];
  const list = h("div", { id: "events", class: "tree" });
  const rows = [];
  let timer = null;
  const draw = () => {
    timer = null;
    fill(list, table(["Revision", "Event", "Key", "Value"], rows, "No changes yet."));
  };
  const onEvent = (event) => {
    rows.unshift(eventRow(event));
    rows.splice(EVENTS_MAX);
    timer = timer || setTimeout(draw, 200);
  };
  const onGap = (revision) =>
    fill(gap, bad(`Changes before revision ${revision} may be missing: they were compacted while the watch paused.`));
  const onLive = (isLive) => fill(state, isLive && muted(`Watching. The latest ${EVENTS_MAX} changes are shown.`));
  draw();
  const requests = readableRanges(prefix).map(([from, to]) => range(from, to));
  watch(requests, signal, notice, { onEvent, onGap, onLive });
  return { status: [state, notice], changes: [gap, list] };
}

/** Its view is `watch=yes&under=PREFIX`. The changes stay on the page when the watch is stopped. */
export function eventsPanel(signal) {
  const prefix = input("watch");
  const [status, changes] = [h("div"), h("div")];
  let [running, watched] = [within(signal), undefined];
  const showView = (view) => {
    const wanted = view.watch ? view.under || "" : null;
    if (wanted === watched) return;
    watched = wanted;
    running.abort();
    if (wanted === null) return fill(status, muted("Not watching."));
    prefix.value = wanted;
    running = within(signal);
    const shown = followChanges(parseKey(wanted), running.signal);
    fill(status, shown.status);
    fill(changes, shown.changes);
  };
  const start = () => void go(changedHref({ watch: "yes", under: prefix.value }));
  const controls = form("Watch", h("div"), start, field("Prefix", prefix));
  controls.append(button("Stop", () => go(changedHref({ watch: "", under: "" }))));
  return { element: card("Live watch", controls, status, changes), showView };
}
