// The Space page: maintenance, limits, and usage by prefix.
import { own, session } from "../api.js";
import { action, card, DANGER, fill, h, load, muted, progress, row, size } from "../dom.js";
import { metrics, total } from "../metrics.js";
import { limitsPanel } from "./limits.js";
import { compact, defragment, disarm, snapshot } from "./maintenance.js";
import { usagePanel } from "./usage.js";

async function databaseSize() {
  const [status, samples] = await Promise.all([own("status"), metrics()]);
  const [bytes, quota] = [status.size, total(samples, "etcd_server_quota_backend_bytes")];
  const stored = total(samples, "quoin_backend_disk_bytes");
  const text = `${size(bytes)} in total, ${size(status.sizeInUse)} in use${stored > 0 ? `, ${size(stored)} on disk` : ""}`;
  return quota > 0 ? progress(`${text}, quota ${size(quota)}`, bytes, quota) : muted(text);
}

export function spacePage(main, signal) {
  const [figures, outcome] = [h("div"), h("div")];
  const draw = () => load(figures, databaseSize, true);
  const task = (label, run, more) =>
    action(label, outcome, () => run(outcome, signal).finally(draw), { disabled: !session.root, ...more });
  const [limits, usage] = [h("div", { id: "limits" }), usagePanel(signal)];
  load(limits, limitsPanel, true);
  fill(
    main,
    card(
      "Database of this member",
      figures,
      row(
        task("Compact", compact, DANGER),
        task("Defragment", defragment),
        task("Download snapshot", snapshot),
        task("Disarm alarms", disarm),
      ),
      !session.root && muted("Maintenance needs the root role."),
      outcome,
    ),
    limits,
    usage.element,
  );
  draw();
  return usage.showView;
}
