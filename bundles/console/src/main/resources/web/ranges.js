// Reads the part of a prefix that the user may read.
import { v3 } from "./api.js";
import { decode, range } from "./bytes.js";
import { readableRanges } from "./permissions.js";

const PAGE_BYTES = 2 << 20;
const PAGE_KEYS_MAX = 10000;

export async function countKeys(prefix) {
  let keys = 0;
  for (const [from, to] of readableRanges(prefix)) {
    keys += Number((await v3("kv/range", { ...range(from, to), count_only: true, serializable: true })).count || 0);
  }
  return keys;
}

/** Yields range responses of about 2 MiB. `fields` are added to each request. */
export async function* rangePages(prefix, fields, signal) {
  let limit = 16;
  for (const [from, to] of readableRanges(prefix)) {
    for (let cursor = from, more = true; more;) {
      let page;
      try {
        page = await v3("kv/range", { ...range(cursor, to), limit, ...fields }, { signal });
      } catch (error) {
        if (error.status !== 429 || limit === 1) throw error;
        limit = Math.ceil(limit / 8);
        continue;
      }
      const { kvs = [] } = page;
      const bytes = kvs.reduce((sum, kv) => sum + 0.75 * (kv.key.length + (kv.value || "").length), 1);
      more = page.more;
      if (more) cursor = `${decode(kvs[kvs.length - 1].key)}\0`;
      limit = Math.min(PAGE_KEYS_MAX, limit * 4, Math.ceil((limit * PAGE_BYTES) / bytes));
      yield { ...page, kvs };
    }
  }
}
