// What is wrong with the cluster, and what to do.
import { hexId } from "../bytes.js";
import { count } from "../dom.js";
import { total } from "../metrics.js";
import { nameOf } from "./members.js";

const LAG_WARNING = 1000;
const QUOTA_WARNING = 0.8;
const RESTORE = "Replace the affected member as recovery.md describes.";

/** The problems that are not about the member which lists them, by their code. */
const SUBJECTS = { alarm: "Alarm:", peer_unreachable: "Peer URL:", quorum: "Quorum:", membership: "Members:" };

const GAUGES = [
  ["quoin_server_fenced", "This member is fenced because its data is corrupt.", RESTORE],
  ["quoin_server_scrub_damaged", "This member has found corrupt data on its disk.", RESTORE],
  ["quoin_server_replicas_differing", "Another member's data differs from this one's.", RESTORE],
  [
    "quoin_server_log_disk_stalled",
    "The disk of this member's WAL is stalled.",
    "Check the disk and what else writes to it.",
  ],
  ["quoin_filter_problems", "A request filter of this member is missing or hangs.", "quoin status names it."],
];

const ALARM = /memberID:\s*(\d+)\s+alarm:\s*(\w+)/;

/** The active alarms, which a status has among its errors. */
export const alarmsOf = (status) =>
  status.errors
    .map((error) => ALARM.exec(error))
    .filter(Boolean)
    .map(([, id, alarm]) => ({ alarm, member: hexId(id) }));

/** `listed` are the problems that this member knows of. The others follow from the members' figures. */
export function problems(members, status, samples, listed) {
  const found = [];
  if (!status.leader) {
    found.push([
      "The cluster has no leader.",
      "Writes fail until a majority of members runs and is connected. Start the missing members.",
    ]);
  }
  found.push(...listed.map(({ code, text }) => [SUBJECTS[code] || "This member:", `${text}.`]));
  found.push(...GAUGES.filter(([name]) => total(samples, name) > 0).map((gauge) => gauge.slice(1)));
  for (const member of members) {
    const name = nameOf(member);
    if (!member.name)
      found.push([`The member ${name} has not started.`, "Start it with the command below, or remove it."]);
    else if (member.down)
      found.push([`${name} is unreachable.`, "Start it, or check the network. If it is lost for good, replace it."]);
    if (member.lag > LAG_WARNING)
      found.push([`${name} is ${count(member.lag)} entries behind.`, "Check its disk, CPU and network."]);
    if (member.quota > 0 && member.size > QUOTA_WARNING * member.quota) {
      found.push([
        `${name} uses ${Math.round((100 * member.size) / member.quota)}% of its quota.`,
        "Compact and defragment on the Space page, or raise --quota-backend-bytes.",
      ]);
    }
  }
  return found;
}
