// The Cluster page: problems first, then members and charts.
import { metrics, own, sleep, total, v3 } from "./api.js";
import { hexId } from "./bytes.js";
import { charts } from "./charts.js";
import { bad, card, count, failure, fill, good, h, muted, progress, size, table } from "./dom.js";

const LAG_WARNING = 1000;
const QUOTA_WARNING = 0.8;
const RESTORE = "Replace the affected member as recovery.md describes.";

const ALARMS = {
  NOSPACE: "Writes are refused. On the Space page, compact, defragment each member, then disarm the alarm.",
  CORRUPT: `The members' data differs. ${RESTORE}`,
};

const GAUGES = [
  ["quoin_server_fenced", "This member is fenced because its data is corrupt.", RESTORE],
  ["quoin_server_scrub_damaged", "This member has found corrupt data on its disk.", RESTORE],
  ["quoin_server_replicas_differing", "Another member's data differs from this one's.", RESTORE],
  [
    "quoin_server_log_disk_stalled",
    "The disk of this member's WAL is stalled.",
    "Check the disk and what else writes to it.",
  ],
];

const nameOf = (member) => member.name || member.id;

/** Adds what this member knows of each: itself from its own status, the others from its peer connections. */
function describe(members, status, samples) {
  const leader = members.find((member) => member.id === hexId(status.leader));
  for (const member of members) {
    member.leader = member === leader;
    member.self = member.id === hexId(status.header.member_id);
    if (member.self && member.error) {
      const quota = total(samples, "etcd_server_quota_backend_bytes");
      Object.assign(member, {
        error: "",
        applied: status.raftAppliedIndex,
        committed: status.raftIndex,
        size: status.dbSize,
        quota,
      });
    }
    member.connected =
      member.self ||
      samples.some(
        (sample) =>
          sample.name === "etcd_network_active_peers" &&
          sample.labels.includes(`Remote="${member.id}"`) &&
          sample.value > 0,
      );
    member.down = Boolean(member.error) && !member.connected;
  }
  const committed = leader && !leader.error ? leader.committed : status.raftIndex;
  for (const member of members) member.lag = member.error ? null : Math.max(0, committed - member.applied);
}

function problems(members, status, samples) {
  const found = [];
  if (!Number(status.leader)) {
    found.push([
      "The cluster has no leader.",
      "Writes fail until a majority of members runs and is connected. Start the missing members.",
    ]);
  }
  for (const error of (status.errors || []).filter((text) => !text.includes("no leader"))) {
    const [, id, alarm] = /memberID:\s*(\d+)\s+alarm:\s*(\w+)/.exec(error) || [];
    const member = members.find((each) => each.id === hexId(id));
    found.push(
      alarm
        ? [`Alarm ${alarm} on ${member ? nameOf(member) : hexId(id)}.`, ALARMS[alarm]]
        : [error, "See this member's log."],
    );
  }
  found.push(...GAUGES.filter(([name]) => total(samples, name) > 0).map((gauge) => gauge.slice(1)));
  for (const member of members) {
    const name = nameOf(member);
    if (member.down)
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

function memberRow(member) {
  const role = member.leader ? h("strong", {}, "leader") : member.learner ? "learner" : "follower";
  const usage =
    member.quota > 0
      ? progress(
          `${size(Number(member.size))} of ${size(Number(member.quota))}`,
          Number(member.size),
          Number(member.quota),
        )
      : size(Number(member.size));
  return [
    nameOf(member) + (member.self ? " (this)" : ""),
    member.id,
    member.down ? h("span", { class: "bad" }, "unreachable") : role,
    member.urls.join(", "),
    member.lag === null ? "–" : count(member.lag),
    member.error ? h("span", { class: "muted" }, `Unknown: ${member.error}`) : usage,
  ];
}

export async function cluster(main, signal) {
  const health = h("div", { id: "health" }, muted("Loading…"));
  const list = h("div", { id: "members" }, muted("Loading…"));
  const plots = h("div", { class: "columns" });
  const plot = charts(plots, signal);
  fill(main, health, card("Members", list), plots);
  // Unchanged text is left alone, so that it stays selected and is not announced again.
  const update = (element, ...content) => {
    const next = h("div", {}, content);
    if (next.textContent !== element.textContent) fill(element, next);
  };
  while (!signal.aborted) {
    try {
      const [members, status, samples] = await Promise.all([own("members"), v3("maintenance/status"), metrics()]);
      if (signal.aborted) return;
      describe(
        members.sort((a, b) => a.name.localeCompare(b.name)),
        status,
        samples,
      );
      const found = problems(members, status, samples).map(([what, advice]) => bad(h("strong", {}, what), " ", advice));
      update(
        health,
        found.length ? found : good(h("strong", {}, "Healthy."), " The cluster has a leader and no alarms."),
      );
      update(
        list,
        table(
          ["Name", "ID", "Role", "Client URLs", "Lag (entries)", "Size and quota"],
          members.map(memberRow),
          "No members.",
        ),
        muted(`Version ${status.version} · revision ${count(status.header.revision)} · term ${count(status.raftTerm)}`),
      );
      plot(samples);
    } catch (error) {
      update(health, failure(error));
    }
    await sleep(2000);
  }
}
