// The command that starts a member which has been added.
// The cluster learns a member's name and client URL only when it starts. Until then this browser remembers them, and
// any other makes them up.
import { command } from "../commands.js";
import { h, muted } from "../dom.js";

const STORED = `${location.pathname} added members`;
const CLIENT_PORT = 2379;

const remembered = () => JSON.parse(localStorage.getItem(STORED) || "{}");
const plannedName = (member) => member.name || (remembered()[member.id] || {}).name || `member-${member.id}`;

/** Forgets the members that have started or are gone. */
export function remember(id, plan, members) {
  const waits = ([known]) => members.some((member) => member.id === known && !member.name);
  const plans = Object.fromEntries(Object.entries(remembered()).filter(waits));
  localStorage.setItem(STORED, JSON.stringify({ ...plans, [id]: plan }));
}

export function checkName(name, members) {
  if (members.some((member) => plannedName(member) === name))
    throw new Error(`Not added: the cluster has a member ${name} already. Choose another name.`);
}

/** A member can listen only on an address. For a host name, it listens on all of its machine's. */
const listenUrl = (url) => url.replace(/\/\/(?!localhost:|\[|[\d.]+:)[^/]+(:\d+)$/, "//0.0.0.0$1");
const isSecure = (url) => url.startsWith("https:");

/** Port 2379 of the member's host, with TLS if this member has it. */
function defaultClientUrl(member, members) {
  const scheme = members.some((each) => each.self && each.urls.some(isSecure)) ? "https" : "http";
  return member.peerUrls[0].replace(/^\w+(:\/\/.*):\d+$/, `${scheme}$1:${CLIENT_PORT}`);
}

function startCommand(member, members, { always, clientTls, peerTls }) {
  const clientUrl = (remembered()[member.id] || {}).clientUrl || defaultClientUrl(member, members);
  const cluster = members.flatMap((each) => each.peerUrls.map((url) => `${plannedName(each)}=${url}`));
  const flags = [
    `--name=${plannedName(member)}`,
    `--data-dir=${plannedName(member)}.etcd`,
    `--listen-peer-urls=${member.peerUrls.map(listenUrl).join(",")}`,
    `--initial-advertise-peer-urls=${member.peerUrls.join(",")}`,
    `--listen-client-urls=${listenUrl(clientUrl)}`,
    `--advertise-client-urls=${clientUrl}`,
    `--initial-cluster=${cluster.join(",")}`,
    "--initial-cluster-state=existing",
    ...always,
    ...(isSecure(clientUrl) ? clientTls : []),
    ...(member.peerUrls.some(isSecure) ? peerTls : []),
  ];
  return h(
    "div",
    { class: "start" },
    h("p", {}, `Start ${plannedName(member)} on its machine, with an empty data directory:`),
    command("bin/etcd", flags),
    flags.some((flag) => /-(file|key)=/.test(flag)) &&
      muted("The paths are this member's. Put the files there first, with certificates for the new member's host."),
  );
}

/** `flags` are those of this member that a new one needs too. */
export const startCommands = (members, flags) =>
  members.filter((member) => !member.name).map((member) => startCommand(member, members, flags));
