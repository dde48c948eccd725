// The earlier versions of a key, also of one that is deleted.
// They go back to the key's creation or the last compaction. Restoring one writes its value as a new version.
import { v3 } from "../api.js";
import { brief, decode } from "../bytes.js";
import { action, ask, folder, good, muted, row } from "../dom.js";
import { listPanel } from "../panel.js";
import { mayWrite } from "../permissions.js";
import { readChanges } from "../watch.js";
import { diffView } from "./diff.js";
import { replaceValue } from "./editor.js";
import { keyReader } from "./reader.js";
import { concealed, looksSecret } from "./viewer.js";

const PAGE = 10;
const OUT_OF_RANGE = 11;

/** Reads the versions of a key, each of them once in an epoch. */
class Versions {
  constructor(key) {
    Object.assign(this, { key, read: keyReader(key), current: undefined, epoch: -1 });
  }

  /** The version before a revision; null if that is compacted. */
  async before(revision) {
    if (this.earlier.has(revision)) return this.earlier.get(revision);
    try {
      return (await v3("kv/range", { key: btoa(this.key), revision: revision - 1, serializable: true })).kvs[0];
    } catch (error) {
      if (error.body && error.body.code === OUT_OF_RANGE) return null;
      throw error;
    }
  }

  /** Only a watch can find the revision at which a key was deleted. */
  async lastDeletion(latest) {
    const onEvent = ({ kv }) => (this.deletion = Number(kv.mod_revision));
    const deletions = [{ key: btoa(this.key), filters: ["NOPUT"] }];
    this.searched = (await readChanges(deletions, this.searched, latest, onEvent)).revision;
    return this.deletion;
  }

  /** The newest first. An item has a `note`, or a version with the value `before` it. */
  async list(limit) {
    const { kv: current, revision, epoch } = await this.read();
    if (epoch !== this.epoch) Object.assign(this, { epoch, earlier: new Map(), searched: 0, deletion: 0 });
    const [items, used] = [[], new Map()];
    const before = async (at) => used.set(at, await this.before(at)).get(at);
    const note = (text) => items.push({ name: text, note: text });
    const deletion = !current && (await this.lastDeletion(revision));
    if (deletion) note(`Deleted at revision ${deletion}.`);
    let kv = deletion ? await before(deletion) : current;
    while (kv && items.length < limit) {
      const previous = kv.version === "1" ? undefined : await before(Number(kv.mod_revision));
      const isCurrent = kv === current;
      const { value } = previous === null ? kv : previous || {};
      items.push({ name: `${kv.mod_revision} ${isCurrent} ${kv.value}`, kv, before: value, isCurrent });
      kv = previous;
    }
    if (kv === null) note("Earlier versions have been compacted.");
    Object.assign(this, { current, earlier: used });
    return { items, more: Boolean(kv) };
  }
}

/** `current` is the newest version that the list shows. No later one is overwritten. */
async function restore(key, current, version) {
  const consequence = `This writes the value of revision ${version.mod_revision} to ${brief(key)}, as a new version.`;
  if (!(await ask("Restore", consequence))) return;
  await replaceValue(key, current, version.value, version);
  return good(`Restored revision ${version.mod_revision}.`);
}

export function historyPanel(key, outcome) {
  const versions = new Versions(key);
  const entry = ({ note, kv, before, isCurrent }) => {
    if (note) return muted(note);
    const title = `Revision ${kv.mod_revision}, version ${kv.version}${kv.version === "1" ? " (created)" : ""}`;
    return folder(title, async () => {
      const [from, to] = [decode(before), decode(kv.value)];
      const restorable = mayWrite(key) && !isCurrent;
      return [
        await concealed(looksSecret(key, from + to), () => diffView(from, to)),
        restorable && row(action("Restore this version", outcome, () => restore(key, versions.current, kv))),
      ];
    });
  };
  return listPanel(
    (pages) => versions.list(pages * PAGE),
    entry,
    "This key has no versions since the last compaction.",
  );
}
