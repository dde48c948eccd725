// Lists one level of the tree.
// It makes two requests for each large folder, and the member counts the keys in each request's range. So with a
// million keys, a level of many large folders can take seconds on a busy member.
import { v3 } from "../api.js";
import { decode, prefixEnd, range } from "../bytes.js";
import { readableRanges } from "../permissions.js";
import { countKeys } from "../ranges.js";

const PAGE = 200;
const REQUESTS_PER_PAGE = 25;

/** One page of the names below a prefix. A folder has its number of `keys`, and is skipped, not read. */
export async function listLevel(prefix, cursor) {
  const names = [];
  let requests = 0;
  for (const [from, to] of readableRanges(prefix)) {
    cursor = cursor > from ? cursor : from;
    while (cursor < to) {
      if (names.length >= PAGE || requests++ >= REQUESTS_PER_PAGE) return { names, next: cursor };
      const { kvs = [], more } = await v3("kv/range", {
        ...range(cursor, to),
        limit: PAGE,
        keys_only: true,
        serializable: true,
      });
      const keys = kvs.map((kv) => decode(kv.key));
      for (const key of keys) {
        if (key < cursor) continue;
        const slash = key.indexOf("/", Math.max(prefix.length, 1));
        const name = slash < 0 ? key : key.slice(0, slash + 1);
        const isWhole = prefixEnd(name) <= (more ? keys[keys.length - 1] : to);
        const inside = () => (isWhole ? keys.filter((each) => each.startsWith(name)).length : countKeys(name));
        names.push({ name, keys: slash < 0 ? null : await inside() });
        cursor = slash < 0 ? `${key}\0` : prefixEnd(name);
      }
      if (!more) break;
    }
  }
  return { names };
}
