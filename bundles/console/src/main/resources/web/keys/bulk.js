// Deletes, exports and imports a prefix. The file has the form of `etcdctl get --prefix -w json`.
// A deletion shows the count first, and stops at keys that were added meanwhile. An export has the keys that the user
// may read, at one revision. An import first checks the whole file, in which every key must begin with the prefix. It
// then writes 50 keys in each transaction, and says how far it got if it fails. It leaves out keys that had a lease:
// such a key stands for a process that was alive, and would stay for ever.
import { v3 } from "../api.js";
import { brief, decode, prefixEnd, range } from "../bytes.js";
import { ask, bad, count, field, fill, good, h, muted, plural, progress, select, size } from "../dom.js";
import { mayWrite, readableRanges } from "../permissions.js";
import { rangePages } from "../ranges.js";

const KEYS_MAX = 10000;
const FILE_BYTES_MAX = 32 << 20;
// Below the defaults of --max-txn-ops and --max-request-bytes.
const BATCH_KEYS_MAX = 50;
const BATCH_BYTES_MAX = 512 << 10;
const SAMPLE_KEYS = 8;
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;

const tooLarge = (what, advice) =>
  new Error(`${what}: the console's limit is ${count(KEYS_MAX)} keys and a file of ${size(FILE_BYTES_MAX)}. ${advice}`);

function sample(kvs, all) {
  const names = kvs.slice(0, SAMPLE_KEYS).map((kv) => brief(decode(kv.key)));
  return h("pre", {}, names.join("\n"), all > names.length && `\n… and ${count(all - names.length)} more`);
}

/** Yields the ranges in which a prefix is deleted: one if it has few keys, so that all go or none. */
async function* deletionRanges(prefix, keys) {
  let from = prefix;
  if (keys > KEYS_MAX) {
    for await (const { kvs, more } of rangePages(prefix, { keys_only: true })) {
      if (!more) break;
      const to = `${decode(kvs[kvs.length - 1].key)}\0`;
      yield range(from, to);
      from = to;
    }
  }
  yield range(from, prefixEnd(prefix));
}

export async function deletePrefix(prefix, outcome) {
  const found = await v3("kv/range", { ...range(prefix, prefixEnd(prefix)), keys_only: true, limit: SAMPLE_KEYS });
  const all = Number(found.count || 0);
  if (!all) return muted("No keys with this prefix.");
  const consequence = `This removes every key that begins with ${brief(prefix)}.`;
  const caution =
    all > KEYS_MAX && "The keys are deleted in several transactions. If one fails, the earlier ones stay.";
  if (!(await ask(`Delete ${plural(all, "key")}`, consequence, sample(found.kvs, all), caution))) return;
  const counted = { target: "CREATE", result: "LESS", create_revision: Number(found.header.revision) + 1 };
  let deleted = 0;
  try {
    for await (const keys of deletionRanges(prefix, all)) {
      fill(outcome, progress(`Deleted ${count(deleted)} of ${count(all)} keys`, deleted, all));
      const txn = { compare: [{ ...keys, ...counted }], success: [{ request_delete_range: keys }] };
      const { succeeded, responses } = await v3("kv/txn", txn);
      if (!succeeded) throw new Error("keys have been added since they were counted. Try again.");
      deleted += Number(responses[0].response_delete_range.deleted || 0);
    }
  } catch (error) {
    return bad(`The deletion stopped after ${count(deleted)} of ${plural(all, "key")}: ${error.message}`);
  }
  return good(`Deleted ${plural(deleted, "key")}.`);
}

export async function exportPrefix(prefix, signal) {
  const [from, to] = readableRanges(prefix)[0];
  const { revision } = (await v3("kv/range", { ...range(from, to), count_only: true })).header;
  const lines = [];
  let bytes = 100;
  for await (const page of rangePages(prefix, { revision }, signal)) {
    const all = lines.length + Number(page.count || 0);
    for (const { key, value = "", lease } of page.kvs) {
      lines.push(JSON.stringify({ key, value, lease }));
      bytes += lines[lines.length - 1].length + 2;
    }
    if (all > KEYS_MAX || bytes > FILE_BYTES_MAX) throw tooLarge("Not exported", "Choose a longer prefix.");
  }
  const file = new Blob([`{"header":{"revision":${revision}},"kvs":[\n${lines.join(",\n")}\n]}\n`]);
  const link = h("a", { href: URL.createObjectURL(file), download: "keys.json" }, "keys.json");
  signal.addEventListener("abort", () => setTimeout(() => URL.revokeObjectURL(link.href), 60000));
  link.click();
  return good(`Exported ${plural(lines.length, "key")} at revision ${revision} to `, link, ".");
}

/** The checked entries of a file. */
function parseFile(text, prefix) {
  const refusal = (reason) => new Error(`Nothing is imported: ${reason}.`);
  let kvs;
  try {
    ({ kvs } = JSON.parse(text));
  } catch (error) {
    throw refusal(`the file is not a JSON object (${error.message})`);
  }
  if (!Array.isArray(kvs) || !kvs.length) throw refusal('the file has no keys in a list "kvs"');
  if (kvs.length > KEYS_MAX) throw tooLarge("Nothing is imported", "Split the file.");
  const isBase64 = (part) => typeof part === "string" && part.length % 4 === 0 && BASE64.test(part);
  const seen = new Set();
  return kvs.map((kv, i) => {
    const { key, value = "", lease = 0 } = kv || {};
    if (!key || !isBase64(key) || !isBase64(value)) throw refusal(`entry ${i + 1} needs a key and a value in base64`);
    const name = decode(key);
    if (!name.startsWith(prefix)) throw refusal(`${brief(name)} is outside the prefix ${brief(prefix)}`);
    if (!mayWrite(name)) throw refusal(`you may not write ${brief(name)}`);
    if (seen.has(name)) throw refusal(`${brief(name)} is in the file twice`);
    seen.add(name);
    return { key, value, leased: Number(lease) !== 0 };
  });
}

function* batches(kvs) {
  let [batch, bytes] = [[], 0];
  for (const kv of kvs) {
    const length = kv.key.length + kv.value.length;
    if (batch.length === BATCH_KEYS_MAX || (batch.length && bytes + length > BATCH_BYTES_MAX)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(kv);
    bytes += length;
  }
  yield batch;
}

/** Returns the number of keys that were written. A key that is overwritten keeps its lease. */
async function writeBatch(batch, overwrite) {
  const put = ({ key, value }) => ({
    request_txn: {
      compare: [{ key, target: "CREATE", result: "EQUAL", create_revision: 0 }],
      success: [{ request_put: { key, value } }],
      failure: overwrite ? [{ request_put: { key, value, ignore_lease: true } }] : [],
    },
  });
  const { responses } = await v3("kv/txn", { success: batch.map(put) });
  return responses.filter((response) => overwrite || response.response_txn.succeeded).length;
}

export async function importFile(file, prefix, outcome) {
  if (file.size > FILE_BYTES_MAX) throw tooLarge("Nothing is imported", "Split the file.");
  const entries = parseFile(await file.text(), prefix);
  const kvs = entries.filter((entry) => !entry.leased);
  const leased = entries.length - kvs.length;
  const omission = leased > 0 && ` Left out: ${plural(leased, "key")} with a lease, such as that of a lock.`;
  if (!kvs.length) return muted("Nothing is imported.", omission);
  const existing = select("existing", ["keep them", "overwrite their values"]);
  const caution = "The keys are written in several transactions. If one fails, the earlier ones stay.";
  if (
    !(await ask(
      `Import ${plural(kvs.length, "key")}`,
      sample(kvs, kvs.length),
      omission,
      field("Keys that exist", existing),
      caution,
    ))
  )
    return;
  let [done, written] = [0, 0];
  for (const batch of batches(kvs)) {
    fill(outcome, progress(`Imported ${count(done)} of ${count(kvs.length)} keys`, done, kvs.length));
    try {
      written += await writeBatch(batch, existing.selectedIndex === 1);
    } catch (error) {
      return bad(`The import stopped after ${count(done)} of ${plural(kvs.length, "key")}: ${error.message}`);
    }
    done += batch.length;
  }
  return good(`Imported ${plural(written, "key")}, and kept ${count(done - written)} that existed.`, omission);
}
