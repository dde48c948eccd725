// The earlier versions of a key.
// They go back to the key's creation or the last compaction. Restoring one writes its value as a new version.
import { v3 } from "../api.js";
import { decode } from "../bytes.js";
import { action, folder, h, muted, paged, row } from "../dom.js";
import { diffView } from "./diff.js";
import { concealed, looksSecret } from "./viewer.js";

const PAGE = 10;

async function previousVersion(kv) {
  try {
    return (await v3("kv/range", { key: kv.key, revision: kv.mod_revision - 1 })).kvs[0];
  } catch (error) {
    if (error.message.includes("compacted")) return null;
    throw error;
  }
}

/** Walks back from a version to the key's creation, or to the last compaction. `restore(kv)` may be false. */
export function keyHistory(latest, restore) {
  const entry = (kv, before) => {
    const title = `Revision ${kv.mod_revision}, version ${kv.version}${kv.version === "1" ? " (created)" : ""}`;
    const [after, outcome] = [decode(kv.value), h("div")];
    return folder(title, async () => [
      await concealed(looksSecret(decode(kv.key), before + after), () => diffView(before, after)),
      restore && kv !== latest && row(action("Restore this version", outcome, () => restore(kv))),
      outcome,
    ]);
  };
  return paged(async (kv = latest) => {
    const items = [];
    while (items.length < PAGE) {
      if (kv.version === "1") return { items: [...items, entry(kv, "")] };
      const previous = await previousVersion(kv);
      if (!previous)
        return { items: [...items, entry(kv, decode(kv.value)), muted("Earlier versions have been compacted.")] };
      items.push(entry(kv, decode(previous.value)));
      kv = previous;
    }
    return { items, next: kv };
  });
}
