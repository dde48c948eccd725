// What the user may do. This only decides which controls are offered: the member authorizes each call.
import { own, session, v3 } from "./api.js";
import { prefixEnd, rangeOf } from "./bytes.js";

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

/** Reads who the user is, and what it may do. While its roles cannot be read, what was known of them stands. */
export async function readSession() {
  const next = await own("session");
  if (next.root) return void Object.assign(session, next, { readable: null, writable: null });
  const roles = await rolesOf(next.user).catch(() => null);
  if (roles) {
    const permissions = roles.flatMap((role) => role.permissions);
    next.readable = union(permissions.filter(({ permType }) => permType !== "WRITE"));
    next.writable = union(permissions.filter(({ permType }) => permType === "WRITE" || permType === "READWRITE"));
  }
  Object.assign(session, next);
}

export const mayReadSomewhere = () => !session.readable || session.readable.length > 0;
export const mayWriteSomewhere = () => !session.writable || session.writable.length > 0;
export const mayWrite = (from, to = `${from}\0`) =>
  !session.writable || session.writable.some(([start, end]) => start <= from && to <= end);

/** The parts of a prefix that the user may read. If there are none, the whole prefix, so that the member refuses it. */
export function readableRanges(prefix) {
  const end = prefixEnd(prefix);
  const parts = (session.readable || [])
    .map(([from, to]) => [from > prefix ? from : prefix, to < end ? to : end])
    .filter(([from, to]) => from < to);
  return parts.length ? parts : [[prefix, end]];
}
