// Moving the leader, and adding, promoting and removing members.
// Before a change of members, the page explains the effect on the quorum, and asks for confirmation. A member is added
// as a learner by default.
import { own, v3 } from "../api.js";
import { hexId } from "../bytes.js";
import { action, ask, bad, DANGER, field, form, good, h, input, plural, select } from "../dom.js";
import { checkName, checkPorts, checkSchemes, loopbackWarning, remember } from "./joining.js";
import { nameOf } from "./members.js";

const votersOf = (members) => members.filter((member) => !member.learner);
const quorumOf = (voters) => Math.floor(voters.length / 2) + 1;
const decimalId = (member) => BigInt(`0x${member.id}`).toString();

/** Says what a change from one list of members to another does to the quorum. */
function quorumChange(before, after) {
  const [old, next] = [votersOf(before), votersOf(after)];
  const running = next.filter((member) => !member.down).length;
  const spare = running - quorumOf(next);
  const change =
    old.length === next.length
      ? `The quorum stays ${quorumOf(next)} of ${plural(next.length, "voter")}.`
      : `The quorum goes from ${quorumOf(old)} of ${old.length} to ${quorumOf(next)} of ${plural(next.length, "voter")}.`;
  if (spare < 0) return bad(`${change} With ${running} running, the cluster stops serving until more are started.`);
  if (spare === 0) return bad(`${change} With ${running} running, one more failure stops the cluster.`);
  return `${change} With ${running} running, the cluster survives ${plural(spare, "more failure")}.`;
}

async function moveLeader(target, members) {
  const consequence = `${nameOf(target)} takes over. Writes pause for a moment, and some under way may fail.`;
  if (!(await ask("Move the leader", consequence, quorumChange(members, members)))) return;
  if (members.some((member) => member.self && member.leader))
    await v3("maintenance/transfer-leadership", { targetID: decimalId(target) });
  else await own(`leader?id=${target.id}`, "POST");
  return good(`${nameOf(target)} is the leader.`);
}

async function promote(learner, members) {
  const after = members.map((member) => (member === learner ? { ...member, learner: false } : member));
  const consequence = `${nameOf(learner)} becomes a voter. This is refused until it has caught up.`;
  if (!(await ask("Promote learner", consequence, quorumChange(members, after)))) return;
  await v3("cluster/member/promote", { ID: decimalId(learner) });
  return good(`${nameOf(learner)} is a voter.`);
}

async function removeMember(leaving, members) {
  const agreed = await ask(
    "Remove member",
    `${nameOf(leaving)} stops, and can only come back as a new member with an empty data directory.`,
    leaving.leader && "It is the leader: writes pause until another is elected.",
    leaving.self && "It serves this console, which will be disconnected.",
    quorumChange(
      members,
      members.filter((member) => member !== leaving),
    ),
  );
  if (!agreed) return;
  await v3("cluster/member/remove", { ID: decimalId(leaving) });
  return good(`${nameOf(leaving)} is removed.`);
}

function checkUrl(label, url) {
  if (!/^https?:\/\/[^\s/,]+:\d+$/.test(url))
    throw new Error(`Write the ${label} as http://HOST:PORT or https://HOST:PORT.`);
}

async function addMember({ name, url, clientUrl, learner }, members) {
  checkUrl("peer URL", url);
  if (clientUrl) checkUrl("client URL", clientUrl);
  checkName(name, members);
  checkSchemes(url, clientUrl, members);
  checkPorts(url, clientUrl, members);
  const consequence = `This adds ${name} at ${url} as a ${learner ? "learner, which has no vote" : "voter"}.`;
  const quorum = quorumChange(members, [...members, { learner, down: true }]);
  if (!(await ask("Add member", consequence, loopbackWarning(url, members), quorum))) return;
  const added = await v3("cluster/member/add", { peerURLs: [url], isLearner: learner });
  remember(hexId(added.member.ID), { name, clientUrl }, members);
  return good(`${name} is added.`);
}

/** The buttons of one member. `latest()` gives the members as they are when a button is chosen. */
export function memberControls(member, latest, outcome) {
  const control = (label, change, more) => {
    const run = () =>
      change(
        latest().find(({ id }) => id === member.id),
        latest(),
      );
    return action(label, outcome, run, {
      "data-member": member.id,
      "aria-label": `${label}: ${nameOf(member)}`,
      ...more,
    });
  };
  return [
    !member.learner && !member.leader && !member.down && control("Make leader", moveLeader),
    member.learner && !member.down && control("Promote", promote),
    latest().length > 1 && control("Remove", removeMember, DANGER),
  ];
}

export function addMemberForm(latest, outcome) {
  const name = input("member-name", {
    required: true,
    pattern: "[^\\s,=]+",
    title: "No spaces, commas or equals signs",
  });
  const url = input("peer-url", { required: true, placeholder: "https://host:2380" });
  const clientUrl = input("client-url", { placeholder: "port 2379 of that host" });
  const kind = select("member-kind", ["learner", "voter"]);
  const add = () =>
    addMember(
      { name: name.value, url: url.value.trim(), clientUrl: clientUrl.value.trim(), learner: kind.value === "learner" },
      latest(),
    );
  const fields = [field("Name", name), field("Peer URL", url), field("Client URL", clientUrl), field("As", kind)];
  const controls = form("Add", outcome, add, fields);
  return h("details", {}, h("summary", {}, "Add a member"), controls);
}
