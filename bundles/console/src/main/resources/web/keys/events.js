// The live watch of a prefix.
import { decode, parseKey, range, show } from "../bytes.js";
import { bad, button, card, field, fill, form, h, input, muted, table } from "../dom.js";
import { readableRanges } from "../permissions.js";
import { keyLink, within } from "../routes.js";
import { watch } from "../watch.js";
import { looksSecret } from "./viewer.js";

const EVENTS_MAX = 200;
const PREVIEW_BYTES = 120;

export function eventsPanel(signal) {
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
        keyLink(decode(kv.key)),
        value && looksSecret(decode(kv.key), value)
          ? "(hidden)"
          : show(value.slice(0, PREVIEW_BYTES)) + (value.length > PREVIEW_BYTES ? "…" : ""),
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
    fill(state, muted("Connecting…"));
    watch(
      ranges.map(([from, to]) => range(from, to)),
      mine.signal,
      onEvent,
      onState,
    );
  };
  const stop = button("Stop", () => {
    running.abort();
    fill(state, muted("Not watching."));
  });
  const controls = form("Watch", h("div"), start, field("Prefix", prefix));
  controls.append(stop);
  return card("Live watch", controls, state, list);
}
