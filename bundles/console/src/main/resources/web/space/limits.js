// Each prefix's use against its limit, where the member has the bundle `limits`.
import { authorized, session } from "../api.js";
import { brief, decode, fromText, show } from "../bytes.js";
import { card, count, h, names, progress, size, table } from "../dom.js";
import { panel } from "../panel.js";
import { href } from "../routes.js";
import { remedy } from "../stopped.js";

// Each request is a line in the audit log.
const POLL_MILLIS = 10000;

function meter(used, max, format) {
  if (!max) return `${format(used)}, no limit`;
  return h("div", { class: used >= max && "bad" }, progress(`${format(used)} of ${format(max)}`, used, max));
}

function prefixRow(limit) {
  const prefix = decode(limit.prefix);
  return [
    names(h("a", { href: href("keys", { prefix: show(prefix) }) }, brief(prefix) || "(all keys)")),
    meter(limit.keys, limit.maxKeys, count),
    meter(limit.bytes, limit.maxBytes, size),
  ];
}

const maxima = ({ requestsPerSecond, watchers }) =>
  [requestsPerSecond, watchers].map((max) => (max ? count(max) : "no limit"));

function userRow(limit, use) {
  const used = use.find(({ user }) => user === limit.user);
  return [
    names(brief(fromText(limit.user))),
    ...maxima(limit),
    used ? `${used.requestsPerSecond.toFixed(1)} per second, ${count(used.watchers)} watchers` : "",
  ];
}

async function readLimits() {
  try {
    return await (await authorized("../quoin/limits")).json();
  } catch (error) {
    if (!error.unserved) throw error;
    return { unserved: true, stopped: error.stopped };
  }
}

function limitsCard({ prefixes = [], users = [], use = [], unserved, stopped, ...page }) {
  if (stopped)
    return card("Limits", remedy(stopped, "The bundle limits is stopped, so this member enforces no limits."));
  if (unserved) return null;
  const userRows = users.map((limit) => userRow(limit, use));
  if (page.default) userRows.push(["(default)", ...maxima(page.default), ""]);
  const hint = "No prefix has a limit. Set one with quoin limit set --prefix P --keys N --bytes N.";
  return card(
    "Limits",
    table(["Prefix", "Keys", "Size"], prefixes.map(prefixRow), hint),
    userRows.length > 0 && table(["User", "Requests per second", "Watchers", "Use"], userRows),
  );
}

export const limitsPanel = () => session.root && panel(readLimits, limitsCard, { id: "limits", every: POLL_MILLIS });
