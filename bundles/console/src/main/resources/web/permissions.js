// What the user may do. This only decides which controls are offered: the member authorizes each call.
import { session, v3 } from "./api.js";
import { prefixEnd, rangeOf } from "./bytes.js";

const NO_SUCH_USER = /user name not found/;

/** The roles of a user, each with its permissions. */
export async function rolesOf(name) {
  const { roles = [] } = await v3("auth/user/get", { name });
  return Promise.all(roles.map(roleOf));
}

export async function roleOf(role) {
  return { role, permissions: role === "root" ? [] : (await v3("auth/role/get", { role })).perm || [] };
}

/** The union of the permissions' ranges, in order. */
function union(permissions) {
  const merged = [];
  for (const [from, to] of permissions.map(rangeOf).sort((a, b) => (a[0] < b[0] ? -1 : 1))) {
    const last = merged[merged.length - 1];
    if (!last || last[1] < from) merged.push([from, to]);
    else if (last[1] < to) last[1] = to;
  }
  return merged;
}

let known = "";

/** Takes who the user is, and reads what it may do. While its roles cannot be read, what was known of them stands. */
export async function readSession(described) {
  if (known === JSON.stringify(described)) return;
  const { auth, root, user } = described;
  // A client certificate may name a user who does not exist, or no longer.
  const roles = root ? [] : await rolesOf(user).catch((error) => (NO_SUCH_USER.test(error.message) ? [] : null));
  Object.assign(session, { auth, root, user });
  if (!roles) return;
  const permissions = roles.flatMap((role) => role.permissions);
  const allowing = (...types) => union(permissions.filter(({ permType = "READ" }) => types.includes(permType)));
  session.readable = root ? null : allowing("READ", "READWRITE");
  session.writable = root ? null : allowing("WRITE", "READWRITE");
  known = JSON.stringify(described);
}

const covers = (ranges, from, to) => !ranges || ranges.some(([start, end]) => start <= from && to <= end);

export const mayReadSomewhere = () => !session.readable || session.readable.length > 0;
export const mayWriteSomewhere = () => !session.writable || session.writable.length > 0;
export const mayRead = (key) => covers(session.readable, key, `${key}\0`);
export const mayWrite = (from, to = `${from}\0`) => covers(session.writable, from, to);

/** The parts of a prefix that the user may read. If there are none, the whole prefix, so that the member refuses it. */
export function readableRanges(prefix) {
  const end = prefixEnd(prefix);
  const parts = (session.readable || [])
    .map(([from, to]) => [from > prefix ? from : prefix, to < end ? to : end])
    .filter(([from, to]) => from < to);
  return parts.length ? parts : [[prefix, end]];
}
