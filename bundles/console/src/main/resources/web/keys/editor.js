// Forms that write one key.
// A new key with a TTL gets a lease of its own, an edit keeps the lease, and a copy has none. An edit asks before it
// replaces JSON with something else. Binary values are edited in hex.
import { v3 } from "../api.js";
import { brief, decode, fromHex, fromText, parseKey, plainText, show, toHex } from "../bytes.js";
import { action, ask, button, field, form, good, h, input, row } from "../dom.js";
import { keyLink } from "../routes.js";
import { isJson } from "./formats.js";

export async function unlessChanged(key, kv, operation) {
  const compare = [{ key: btoa(key), target: "MOD", result: "EQUAL", mod_revision: kv ? kv.mod_revision : 0 }];
  if (!(await v3("kv/txn", { compare, success: [operation] })).succeeded) {
    throw new Error(
      "Not applied: someone else has changed this key. Its current value is shown above; start again from that.",
    );
  }
}

async function create(key, value, lease) {
  const compare = [{ key: btoa(key), target: "CREATE", result: "EQUAL", create_revision: 0 }];
  const { succeeded } = await v3("kv/txn", { compare, success: [{ request_put: { key: btoa(key), value, lease } }] });
  if (!succeeded) throw Object.assign(new Error(`Not applied: ${brief(key)} exists already.`), { exists: true });
}

/** Changes a key's value, and keeps its lease. */
export const replaceValue = (key, kv, value) =>
  unlessChanged(key, kv, { request_put: { key: btoa(key), value, lease: kv && kv.lease } });

export function editor(key, kv, close) {
  const bytes = decode(kv && kv.value);
  const text = plainText(bytes);
  const area = h("textarea", { name: "value", spellcheck: "false" }, text === null ? toHex(bytes) : text);
  const outcome = h("div");
  const save = async () => {
    const next = text === null ? fromHex(area.value) : fromText(area.value);
    const breaksJson = isJson(bytes) && !isJson(next);
    if (
      breaksJson &&
      !(await ask("Save anyway", "The current value is a JSON object or array, and the new one is not."))
    )
      return;
    await replaceValue(key, kv, btoa(next));
    close(good("Saved."));
  };
  return [
    field(text === null ? "New value, in hex" : "New value", area),
    outcome,
    row(
      action("Save", outcome, save),
      button("Discard", () => close()),
    ),
  ];
}

export function copyForm(key, kv) {
  const [target, outcome] = [input("copy-to", { required: true, value: `${show(key)}-copy`, size: 40 }), h("div")];
  const copy = async () => {
    await create(parseKey(target.value), kv.value);
    return good("Copied to ", keyLink(parseKey(target.value)), kv.lease ? ", without the lease." : ".");
  };
  return [form("Create copy", outcome, copy, field("Copy to", target)), outcome];
}

export function newKeyForm(prefix, open) {
  const key = input("new-key", { required: true, value: show(prefix) });
  const ttl = input("ttl", { type: "number", min: 1, max: 9e9, placeholder: "none" });
  const [value, outcome] = [h("textarea", { name: "value", spellcheck: "false" }), h("div")];
  const save = async () => {
    const lease = ttl.value ? (await v3("lease/grant", { TTL: ttl.valueAsNumber })).ID : undefined;
    try {
      await create(parseKey(key.value), btoa(fromText(value.value)), lease);
    } catch (error) {
      // After a time-out the key may exist, and would go with the lease. An unused lease expires anyway.
      if (lease && (error.exists || error.status < 500)) v3("lease/revoke", { ID: lease }).catch(() => {});
      throw error;
    }
    open(parseKey(key.value));
  };
  const controls = form(
    "Create key",
    outcome,
    save,
    field("Key", key),
    field("Value", value),
    field("TTL, in seconds", ttl),
  );
  controls.className = "fields";
  return [h("h2", {}, "New key"), controls, outcome];
}
