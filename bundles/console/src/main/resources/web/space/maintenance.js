// Compaction, defragmentation, snapshots and alarms.
import { own, stream, v3 } from "../api.js";
import { followOperation } from "../bundles.js";
import { decode, hexId, toArray } from "../bytes.js";
import { ask, bad, fill, good, h, muted, plural, progress, size } from "../dom.js";
import { sleep } from "../http.js";
import { metrics, total } from "../metrics.js";

const OUT_OF_RANGE = 11;
const RESOURCE_EXHAUSTED = 8;

const hasCode = (error, code) => Boolean(error.body) && error.body.code === code;

export async function compact(outcome) {
  const { revision } = (await v3("maintenance/status")).header;
  if (
    !(await ask(
      "Compact history",
      `This removes, on all members, every overwritten or deleted version up to revision ${revision}.`,
      "Current values stay. Reads and watches at earlier revisions will fail. This cannot be undone.",
    ))
  )
    return "";
  const began = Date.now();
  const counter = async () => {
    const samples = await metrics();
    return samples.length ? total(samples, "etcd_debugging_mvcc_db_compaction_keys_total") : NaN;
  };
  const before = await counter();
  const compaction = v3("kv/compaction", { revision, physical: true }, { signal: null }).then(() => true);
  let removed = NaN;
  const tally = () => (removed >= 0 ? `, and removed ${plural(removed, "version")}` : "");
  for (let done = false; !done; removed = (await counter()) - before) {
    const seconds = Math.round((Date.now() - began) / 1000);
    fill(outcome, progress(`Compacting to revision ${revision} for ${seconds} s${tally()}`));
    try {
      done = await Promise.race([compaction, sleep(1000)]);
    } catch (error) {
      if (!hasCode(error, OUT_OF_RANGE)) throw error;
      return muted(`There is nothing to compact: the history up to revision ${revision} has been removed already.`);
    }
  }
  return good(`Compacted to revision ${revision}${tally()}. Defragment to return the space to the disk.`);
}

export async function defragment(outcome, signal) {
  const agreed = await ask(
    "Defragment member",
    "This rewrites this member's database while it serves. It removes only free space, and needs disk space for a copy.",
  );
  return agreed && followOperation(await own("defragment", "POST"), outcome, signal);
}

export async function snapshot(outcome, signal) {
  const parts = [];
  let received = 0;
  let remaining = 1;
  fill(outcome, progress("Preparing the snapshot…"));
  for await (const message of stream("maintenance/snapshot", {}, signal)) {
    const part = new Blob([toArray(decode(message.blob))]);
    parts.push(part);
    received += part.size;
    remaining = Number(message.remaining_bytes || 0);
    fill(
      outcome,
      progress(`Received ${size(received)} of ${size(received + remaining)}`, received, received + remaining),
    );
  }
  // A whole snapshot is pages of the database, followed by their SHA-256.
  if (remaining || received % 512 !== 32) throw new Error("The snapshot is incomplete and was not saved. Try again.");
  const href = URL.createObjectURL(new Blob(parts));
  signal.addEventListener("abort", () => setTimeout(() => URL.revokeObjectURL(href), 60000));
  const link = h("a", { href, download: "snapshot.db" }, "snapshot.db");
  link.click();
  return good("Downloaded ", link, ` (${size(received)}).`);
}

/** The member checks the space for a transaction's writes before it looks at the condition, which no key meets. */
function acceptsWrites() {
  const key = btoa("\0");
  const never = { key, target: "VERSION", result: "LESS", version: 0 };
  return v3("kv/txn", { compare: [never], success: [{ request_put: { key } }] }).then(
    () => true,
    (error) => (hasCode(error, RESOURCE_EXHAUSTED) ? false : Promise.reject(error)),
  );
}

export async function disarm() {
  const { alarms = [] } = await v3("maintenance/alarm", { action: "GET" }, { reads: true });
  if (!alarms.length) return good("There are no alarms.");
  const names = alarms.map(({ alarm, memberID }) => `${alarm} on ${hexId(memberID)}`).join(", ");
  if (!(await ask("Disarm", `This removes the alarms ${names}. Fix their cause first.`))) return "";
  for (const alarm of alarms) await v3("maintenance/alarm", { ...alarm, action: "DEACTIVATE" });
  return (await acceptsWrites())
    ? good("The alarms were disarmed, and this member accepted a write.")
    : bad("The store is still full, so writes are refused again. Free more space first.");
}
