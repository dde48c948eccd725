// The command that starts a member which has been added.
// The cluster learns a member's name and client URL only when it starts. Until then this browser remembers them, and
// any other makes them up.
import { command } from "../commands.js";
import { bad, h, muted } from "../dom.js";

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
const hasClientTls = (members) => members.some((member) => member.self && member.urls.some(isSecure));
const allPeerUrls = (members) => members.flatMap((member) => member.peerUrls);

/** Refuses URLs that do not go with the settings for TLS which the new member gets from this one. */
export function checkSchemes(peerUrl, clientUrl, members) {
  if (allPeerUrls(members).every((url) => isSecure(url) !== isSecure(peerUrl)))
    throw new Error(
      `Not added: write the peer URL with ${isSecure(peerUrl) ? "http" : "https"}, as the others have it.`,
    );
  if (isSecure(clientUrl) && !hasClientTls(members))
    throw new Error("Not added: write the client URL with http, because this member has no TLS for clients.");
}

/** Port 2379 of the member's host, with TLS if this member has it. */
function defaultClientUrl(member, members) {
  const scheme = hasClientTls(members) ? "https" : "http";
  return member.peerUrls[0].replace(/^\w+(:\/\/.*):\d+$/, `${scheme}$1:${CLIENT_PORT}`);
}

const clientUrlOf = (member, members) => (remembered()[member.id] || {}).clientUrl || defaultClientUrl(member, members);
const address = (url) => url.replace(/^\w+:\/\//, "").replace(/^localhost:/, "127.0.0.1:");
const isLoopback = (url) => /^(127\.[\d.]+|\[::1\]):/.test(address(url));

/** Refuses a new member that could not listen, such as a second one on a machine with the default client port. */
export function checkPorts(peerUrl, clientUrl, members) {
  const wanted = [peerUrl, clientUrl || defaultClientUrl({ peerUrls: [peerUrl] }, members)].map(address);
  if (wanted[0] === wanted[1]) throw new Error(`Not added: the peer URL and the client URL both have ${wanted[0]}.`);
  for (const member of members) {
    const urls = [...member.peerUrls, ...(member.name ? member.urls : [clientUrlOf(member, members)])];
    const taken = urls.map(address).find((each) => wanted.includes(each));
    const kind = taken === wanted[0] ? "peer" : "client";
    if (taken) throw new Error(`Not added: ${plannedName(member)} uses ${taken}. Type a ${kind} URL with a free port.`);
  }
}

/** Warns if the new member may be on another machine, from which a member's peer URL leads nowhere. */
export function loopbackWarning(peerUrl, members) {
  const local = !isLoopback(peerUrl) && members.find((member) => member.peerUrls.every(isLoopback));
  return (
    local &&
    bad(
      `Another machine cannot reach ${plannedName(local)} at ${local.peerUrls[0]}. If the new member runs on one, `,
      `first restart ${plannedName(local)} with other --listen-peer-urls, and run etcdctl member update ${local.id} --peer-urls=URL.`,
    )
  );
}

function startCommand(member, members, { always, clientTls, peerTls }) {
  const clientUrl = clientUrlOf(member, members);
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
    ...(allPeerUrls(members).some(isSecure) ? peerTls : []),
  ];
  return h(
    "div",
    { class: "start" },
    h("p", {}, `Start ${plannedName(member)} on its machine, with this member's bundles and an empty data directory:`),
    command("bin/etcd", flags),
    flags.some((flag) => /-(file|keys?|log)=/.test(flag)) &&
      muted("The paths are this member's. Put the files there first. Certificates must be for the new member's host."),
  );
}

/** `flags` are those of this member that a new one needs too. */
export const startCommands = (members, flags) =>
  members.filter((member) => !member.name).map((member) => startCommand(member, members, flags));
