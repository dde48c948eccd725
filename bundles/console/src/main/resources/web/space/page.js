// The Space page: maintenance, limits, and usage by prefix.
import { own, session } from "../api.js";
import { alarmsOf } from "../cluster/problems.js";
import { etcdctl } from "../commands.js";
import { action, bad, card, DANGER, fill, h, muted, progress, row, size } from "../dom.js";
import { metrics, total } from "../metrics.js";
import { panel } from "../panel.js";
import { href } from "../routes.js";
import { limitsPanel } from "./limits.js";
import { compact, defragment, disarm, snapshot } from "./maintenance.js";
import { usageCard } from "./usage.js";

const POLL_MILLIS = 2000;

async function readDatabase() {
  const [status, samples] = await Promise.all([own("status"), metrics()]);
  const alarms = alarmsOf(status);
  return {
    bytes: status.size,
    inUse: status.sizeInUse,
    quota: total(samples, "etcd_server_quota_backend_bytes"),
    stored: total(samples, "quoin_backend_disk_bytes"),
    alarms,
    members: alarms.length ? await own("members") : [],
    id: status.id,
  };
}

function wayOut(others) {
  const steps = [
    [
      "Measure the usage below, and delete what you do not need on the ",
      h("a", { href: href("keys") }, "Keys page"),
      ".",
    ],
    "Compact.",
    [
      "Defragment this member.",
      others.length > 0 && [" Then defragment the others:", etcdctl(others, "--command-timeout=10m", "defrag")],
    ],
    "Disarm the alarms.",
  ];
  return h(
    "ol",
    {},
    steps.map((step) => h("li", {}, step)),
  );
}

function database({ bytes, inUse, quota, stored, alarms, members, id }) {
  const text = `${size(bytes)} in total, ${size(inUse)} in use${stored > 0 ? `, ${size(stored)} on disk` : ""}`;
  const nameOf = (raised) => (members.find((member) => member.id === raised) || {}).name || raised;
  const others = members.filter((member) => member.id !== id).flatMap((member) => member.urls.slice(0, 1));
  return [
    quota > 0 ? progress(`${text}, quota ${size(quota)}`, bytes, quota) : muted(text),
    alarms.map(({ alarm, member }) => bad(`The alarm ${alarm} is active on ${nameOf(member)}. Writes are refused.`)),
    alarms.some(({ alarm }) => alarm === "NOSPACE") && wayOut(others),
    !alarms.length && muted("No alarm is active."),
  ];
}

export function spacePage(main, signal) {
  const [outcome, usage] = [h("div", { id: "outcome" }), usageCard(signal)];
  const task = (label, run, more) =>
    action(label, outcome, () => run(outcome, signal), { disabled: !session.root, ...more });
  fill(
    main,
    card(
      "Database of this member",
      panel(readDatabase, database, { id: "database", every: POLL_MILLIS }),
      row(
        task("Compact", compact, DANGER),
        task("Defragment", defragment),
        task("Download snapshot", snapshot),
        task("Disarm alarms", disarm),
      ),
      !session.root && muted("Maintenance needs the root role."),
      outcome,
    ),
    limitsPanel(),
    usage.element,
  );
  return usage.showView;
}
