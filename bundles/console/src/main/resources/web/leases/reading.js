// Reads leases, as far as the user may.
// Only a user who may read the keys of all leases may list them. Others see the leases of the keys that they may read,
// which are found by reading at most 10,000 keys or 8 MiB.
import { v3 } from "../api.js";
import { decode } from "../bytes.js";
import { mayReadSomewhere } from "../permissions.js";
import { rangePages } from "../ranges.js";

export const KEYS_KEPT = 200;
const KEYS_SEARCHED_MAX = 10000;
const BYTES_SEARCHED_MAX = 8 << 20;

/** A lease's ID is a signed number of 64 bits. In hex, a negative one has a minus sign or is its two's complement. */
export function decimalId(hex) {
  const [, minus, digits] = /^(-?)([0-9a-f]{1,16})$/i.exec(hex) || [];
  const id = digits && (minus ? -BigInt(`0x${digits}`) : BigInt.asIntN(64, BigInt(`0x${digits}`)));
  if (!digits || id !== BigInt.asIntN(64, id)) throw new Error("A lease ID has up to 16 hexadecimal digits.");
  return id.toString();
}

/** The member names a lease's keys only to a user who may read them all. Otherwise the lease is `restricted`. */
export async function readLease(ID, restricted = false) {
  try {
    const { TTL = 0, grantedTTL = 0, keys = [] } = await v3("lease/timetolive", { ID, keys: !restricted });
    const [first, expires] = [keys.slice(0, KEYS_KEPT).map(decode).sort(), Date.now() + 1000 * TTL];
    return { ID, gone: TTL < 0, expires, granted: Number(grantedTTL), size: keys.length, first, restricted };
  } catch (error) {
    if (error.status !== 403 || restricted) throw error;
    return readLease(ID, true);
  }
}

/** Reads the values too: from etcd 3.7 on, `keys_only` leaves out the lease. `searched` is set if keys are left. */
async function leasesOfReadableKeys(signal) {
  const ids = new Set();
  let [keys, bytes] = [0, 0];
  const found = (searched) => ({ ids: [...ids].sort(), partial: true, searched });
  if (!mayReadSomewhere()) return found();
  for await (const { kvs } of rangePages("", { serializable: true }, signal)) {
    for (const { key, value = "", lease } of kvs) {
      if (keys === KEYS_SEARCHED_MAX || bytes > BYTES_SEARCHED_MAX) return found(keys);
      if (lease) ids.add(lease);
      keys++;
      bytes += 0.75 * (key.length + value.length);
    }
  }
  return found();
}

/** The member lists leases only to a user who may read the keys of all. Otherwise the list is `partial`. */
export async function listLeases(partial, signal) {
  if (partial) return leasesOfReadableKeys(signal);
  try {
    const { leases = [] } = await v3("lease/leases", {}, { signal });
    return { ids: leases.map(({ ID }) => ID).sort(), partial: false };
  } catch (error) {
    if (error.status !== 403) throw error;
    return leasesOfReadableKeys(signal);
  }
}
