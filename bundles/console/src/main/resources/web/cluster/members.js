// The table of members.
import { count, h, progress, size, table } from "../dom.js";
import { total } from "../metrics.js";

export const nameOf = (member) => member.name || member.id;

/** This member's release of Quoin, or the one that a peer announced to it. */
function releaseOf(member, samples) {
  const name = member.self ? "quoin_server_release" : "quoin_network_peer_release";
  const found = samples.find(
    (sample) =>
      sample.name === name && sample.value > 0 && (member.self || sample.labels.includes(`Remote="${member.id}"`)),
  );
  const release = found && /release="([^"]+)"/.exec(found.labels);
  if (!release) return "";
  return release[1] === "etcd" ? "etcd" : `Quoin ${release[1]}`;
}

/** Adds what this member knows of each: itself from its own status, the others from its peer connections. */
export function describeMembers(members, status, samples) {
  const isPeer = (id) => (sample) =>
    sample.name === "etcd_network_active_peers" && sample.labels.includes(`Remote="${id}"`) && sample.value > 0;
  for (const member of members) {
    member.leader = member.id === status.leader;
    member.self = member.id === status.id;
    member.release = releaseOf(member, samples);
    if (member.self && member.error) {
      const { applied, committed, version } = status;
      const quota = total(samples, "etcd_server_quota_backend_bytes");
      Object.assign(member, { error: "", applied, committed, version, size: status.size, quota });
    }
    const connected = samples.length ? samples.some(isPeer(member.id)) : member.answered || member.leader;
    member.down = Boolean(member.error) && !connected;
  }
  const { committed } = members.find((member) => member.leader && !member.error) || status;
  for (const member of members)
    member.lag = committed >= 0 && member.applied >= 0 ? Math.max(0, committed - member.applied) : null;
  return members.sort((a, b) => !a.name - !b.name || a.name.localeCompare(b.name));
}

function role(member) {
  if (member.down) return h("span", { class: "bad" }, member.name ? "unreachable" : "not started");
  if (member.leader) return h("strong", {}, "leader");
  return member.learner ? "learner" : "follower";
}

function storage(member) {
  if (member.error) return h("span", { class: "muted" }, `Unknown: ${member.error}`);
  const used = member.size;
  if (used === undefined) return "–";
  return member.quota > 0 ? progress(`${size(used)} of ${size(member.quota)}`, used, member.quota) : size(used);
}

/** `controls(member)` gives the last cell of a row. */
export function memberTable(members, controls) {
  const memberRow = (member) => [
    [h("div", {}, nameOf(member), member.self && " (this)"), h("small", { class: "muted" }, member.id)],
    role(member),
    [h("div", {}, member.version || "–"), h("small", { class: "muted" }, member.release)],
    member.urls.join(", ") || "–",
    member.lag === null ? "–" : count(member.lag),
    storage(member),
    controls(member),
  ];
  return table(
    ["Name", "Role", "Version", "Client URLs", "Lag", "Size and quota", ""],
    members.map(memberRow),
    "No members.",
  );
}
