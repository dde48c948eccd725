// Reads one key again and again.
import { v3 } from "../api.js";
import { news } from "../heartbeat.js";

/**
 * Returns a function that gives a key, if it exists, and this member's revision. It reads the value once for each
 * version and epoch. The read is serializable, so that a learner and a member without a leader answer it too.
 */
export function keyReader(key) {
  let last = {};
  const read = async (known) => {
    const { epoch } = news;
    const request = { key: btoa(key), keys_only: Boolean(known), serializable: true };
    const { kvs: [kv] = [], header } = await v3("kv/range", request);
    if (known && kv && kv.mod_revision !== known.mod_revision) return read();
    last = { kv: kv && (known || kv), revision: Number(header.revision), epoch };
    return last;
  };
  return () => read(last.epoch === news.epoch && last.kv);
}
