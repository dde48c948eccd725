// Forms that write one key.
// A new key with a TTL gets a lease of its own, an edit keeps the lease, and a copy has none. An edit asks before it
// replaces JSON with something else, or a version that came after the one that it began with.
import { v3 } from "../api.js";
import { brief, decode, parseKey, show } from "../bytes.js";
import { action, ask, button, field, form, good, h, input, muted, row } from "../dom.js";
import { releaseEdits, valueField } from "../edits.js";
import { mayRead } from "../permissions.js";
import { keyLink } from "../routes.js";
import { isJson } from "./formats.js";
import { valueView } from "./viewer.js";

const revisionOf = (kv) => (kv ? kv.mod_revision : 0);
const isStill = (key, kv) => ({ key: btoa(key), target: "MOD", result: "EQUAL", mod_revision: revisionOf(kv) });

export const conflict = () => new Error("Not applied: someone else has changed this key. Look at it, and try again.");

/** Asks before an edit replaces a version that the user did not edit. `bytes` is null if the key is gone. */
export const mayOverwrite = (key, bytes) =>
  bytes === null
    ? ask("Create again", "Someone else has deleted this key since you began to edit it, or it has expired.")
    : ask(
        "Overwrite",
        "Someone else has changed this key since you began to edit it. This replaces:",
        valueView(key, bytes),
      );

/** `kv` is the version that the user sees. */
export async function unlessChanged(key, kv, operation) {
  if (!(await v3("kv/txn", { compare: [isStill(key, kv)], success: [operation] })).succeeded) throw conflict();
}

/** Writes a value with the key's lease. A key that is gone comes back only with the lease of its `earlier` version. */
export async function replaceValue(key, kv, value, earlier) {
  const { lease } = kv || earlier || {};
  await unlessChanged(key, kv, { request_put: { key: btoa(key), value, lease } }).catch((error) => {
    if (error.status !== 404 || error.unserved) throw error;
    throw new Error("Not applied: this key had a lease, which has ended. To have the key without it, use New key.");
  });
}

/** Returns false if the user would rather not. `conditions` must hold too. */
async function create(key, value, lease, ...conditions) {
  const put = { key: btoa(key), value, lease };
  if (!mayRead(key)) {
    const consequence = `You may not read ${brief(key)}, so the console cannot tell whether it exists. If it does, this replaces its value and its lease.`;
    if (!(await ask("Write key", consequence))) return false;
    await v3("kv/put", put);
    return true;
  }
  const { succeeded, responses } = await v3("kv/txn", {
    compare: [isStill(key, null), ...conditions],
    success: [{ request_put: put }],
    failure: [{ request_range: { key: put.key, count_only: true } }],
  });
  if (succeeded) return true;
  if (!Number(responses[0].response_range.count)) throw conflict();
  throw Object.assign(new Error(`Not applied: ${brief(key)} exists already.`), { exists: true });
}

/** `shown()` gives the version that is on the page. */
export function editor(key, shown, close) {
  const edited = shown();
  const [value, outcome] = [valueField("New value", decode(edited && edited.value)), h("div")];
  const save = async () => {
    const [kv, next] = [shown(), value.bytes()];
    if (revisionOf(kv) !== revisionOf(edited) && !(await mayOverwrite(key, kv ? decode(kv.value) : null))) return;
    const breaksJson = kv && isJson(decode(kv.value)) && !isJson(next);
    if (
      breaksJson &&
      !(await ask("Save anyway", "The current value is a JSON object or array, and the new one is not."))
    )
      return;
    await replaceValue(key, kv, btoa(next), edited);
    close(good("Saved."));
  };
  return [
    value.element,
    outcome,
    row(
      action("Save", outcome, save),
      button("Discard", () => close()),
    ),
  ];
}

export function copyForm(key, shown) {
  const [target, outcome] = [input("copy-to", { required: true, value: `${show(key)}-copy`, size: 40 }), h("div")];
  const copy = async () => {
    const [kv, name] = [shown(), parseKey(target.value)];
    if (!kv) throw conflict();
    if (!(await create(name, kv.value, undefined, isStill(key, kv)))) return;
    return good("Copied to ", keyLink(name), kv.lease ? ", without the lease." : ".");
  };
  return [
    form("Create copy", outcome, copy, field("Copy to", target)),
    shown().lease && muted("The copy gets no lease, so it stays."),
    outcome,
  ];
}

export function newKeyForm(prefix, open) {
  const key = input("new-key", { required: true, value: show(prefix) });
  const ttl = input("ttl", { type: "number", min: 1, max: 9e9, placeholder: "none" });
  const [value, outcome] = [valueField("Value", ""), h("div")];
  const save = async () => {
    const name = parseKey(key.value);
    const lease = ttl.value ? (await v3("lease/grant", { TTL: ttl.valueAsNumber })).ID : undefined;
    try {
      if (!(await create(name, btoa(value.bytes()), lease))) return;
    } catch (error) {
      // After a time-out the key may exist, and would go with the lease. An unused lease expires anyway.
      if (lease && (error.exists || error.status < 500)) v3("lease/revoke", { ID: lease }).catch(() => {});
      throw error;
    }
    releaseEdits(value.element);
    return mayRead(name) ? open(name) : good(`Wrote ${brief(name)}.`);
  };
  const controls = form("Create key", outcome, save, field("Key", key), value.element, field("TTL, in seconds", ttl));
  controls.className = "fields";
  return [h("h2", {}, "New key"), controls, outcome];
}
