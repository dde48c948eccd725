// One key: its live value, and what can be done with it.
import { v3 } from "../api.js";
import { brief, decode, hexId, show } from "../bytes.js";
import { action, ask, button, DANGER, fill, good, h, load, muted, row, size } from "../dom.js";
import { mayWrite, mayWriteSomewhere } from "../permissions.js";
import { changedHref, go, href } from "../routes.js";
import { watch } from "../watch.js";
import { copyForm, editor, replaceValue, unlessChanged } from "./editor.js";
import { keyHistory } from "./history.js";
import { valueView } from "./viewer.js";

function summary(key, kv) {
  if (!kv) return muted("This key does not exist.");
  const bytes = decode(kv.value);
  const lease = kv.lease && [" · lease ", h("a", { href: href("leases", { id: hexId(kv.lease) }) }, hexId(kv.lease))];
  const revisions = `created at revision ${kv.create_revision} · modified at ${kv.mod_revision}`;
  return [muted(`${size(bytes.length)} · version ${kv.version} · ${revisions}`, lease), valueView(key, bytes)];
}

async function deleteKey(key, kv) {
  if (!(await ask("Delete key", `This removes ${brief(key)} and its value of ${size(decode(kv.value).length)}.`)))
    return;
  await unlessChanged(key, kv, { request_delete_range: { key: btoa(key) } });
  return good("Deleted.");
}

async function restoreVersion(key, kv, version) {
  const consequence = `This writes the value of revision ${version.mod_revision} to ${brief(key)}, as a new version.`;
  if (!(await ask("Restore", consequence))) return;
  await replaceValue(key, kv, version.value);
  return good(`Restored revision ${version.mod_revision}.`);
}

/** Renders a key, and follows its changes until the signal aborts. */
export async function openKey(key, withHistory, signal) {
  let [kv, revision] = [undefined, 0];
  const read = async () => {
    const { kvs = [], header } = await v3("kv/range", { key: btoa(key) });
    [kv, revision] = [kvs[0], Number(header.revision)];
  };
  await read();
  const [current, state, controls, work] = [h("div"), h("div"), row(), h("div")];
  const writable = mayWrite(key);
  const showWork = (content) => {
    work.turn = null;
    fill(work, content);
    (work.querySelector("textarea, input") || edit).focus();
  };
  const restore = writable && ((version) => restoreVersion(key, kv, version));
  const showHistory = () => load(work, async () => h("div", { class: "tree" }, await keyHistory(kv, restore)));
  const edit = button("", () => showWork(editor(key, kv, showWork)));
  const past = button("History", () => go(changedHref({ history: "yes" })) || showHistory());
  const copy = button("Copy", () => showWork(copyForm(key, kv)));
  const remove = action("Delete", work, () => deleteKey(key, kv), DANGER);
  fill(controls, writable && edit, past, mayWriteSomewhere() && copy, writable && remove);
  const draw = () => {
    fill(current, summary(key, kv));
    edit.textContent = kv ? "Edit" : "Create";
    remove.disabled = past.disabled = copy.disabled = !kv;
  };
  const onEvent = (event) => {
    if (Number(event.kv.mod_revision) <= revision) return;
    kv = event.type === "DELETE" ? undefined : event.kv;
    draw();
  };
  const onGap = () => read().then(draw);
  draw();
  if (withHistory && kv) showHistory();
  watch([{ key: btoa(key), start_revision: revision + 1 }], signal, state, { onEvent, onGap });
  return [
    h("h2", { class: "key" }, show(key)),
    state,
    current,
    controls,
    !writable && muted("You may only read this key."),
    work,
  ];
}
