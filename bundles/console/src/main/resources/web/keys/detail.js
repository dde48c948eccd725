// One key: its current value, and what can be done with it.
import { brief, decode, hexId, show } from "../bytes.js";
import { action, ask, button, DANGER, fill, good, h, kept, muted, row, size } from "../dom.js";
import { mayDiscardEdit } from "../edits.js";
import { panel } from "../panel.js";
import { mayWrite, mayWriteSomewhere } from "../permissions.js";
import { changedHref, go, href } from "../routes.js";
import { copyForm, editor, unlessChanged } from "./editor.js";
import { historyPanel } from "./history.js";
import { keyReader } from "./reader.js";
import { valueView } from "./viewer.js";

function summary(key, kv) {
  if (!kv) return muted("This key does not exist.");
  const bytes = decode(kv.value);
  const lease = kv.lease && [" · lease ", h("a", { href: href("leases", { id: hexId(kv.lease) }) }, hexId(kv.lease))];
  const revisions = `created at revision ${kv.create_revision} · modified at ${kv.mod_revision}`;
  return [
    muted(`${size(bytes.length)} · version ${kv.version} · ${revisions}`, lease),
    kept(bytes, h("div", {}, valueView(key, bytes))),
  ];
}

async function deleteKey(key, kv) {
  if (!(await ask("Delete key", `This removes ${brief(key)} and its value of ${size(decode(kv.value).length)}.`)))
    return;
  await unlessChanged(key, kv, { request_delete_range: { key: btoa(key) } });
  return good("Deleted.");
}

/** The elements of a key, and a function that opens or closes its history. */
export function keyDetail(key) {
  const [outcome, work, past] = [h("div"), h("div"), h("div", { id: "history", class: "tree" })];
  let current;
  const shown = () => current;
  const close = (result) => {
    fill(work);
    fill(outcome, result);
  };
  const open = (makeForm) => async () => {
    if (!(await mayDiscardEdit(work))) return;
    close();
    fill(work, makeForm(key, shown, close));
    work.querySelector("textarea, input").focus();
  };
  const render = (kv) => {
    current = kv;
    const writable = mayWrite(key);
    return [
      summary(key, kv),
      kept(
        Boolean(kv),
        row(
          writable && button(kv ? "Edit" : "Create", open(editor)),
          button("History", () => go(changedHref({ history: "yes" }))),
          kv && mayWriteSomewhere() && button("Copy", open(copyForm)),
          kv && writable && action("Delete", outcome, () => deleteKey(key, current), DANGER),
        ),
      ),
      !writable && muted("You may only read this key."),
    ];
  };
  const showHistory = (wanted) => {
    if (wanted !== past.hasChildNodes()) fill(past, wanted && historyPanel(key, outcome));
  };
  const read = keyReader(key);
  const state = panel(async () => (await read()).kv, render);
  return { elements: [h("h2", { class: "key" }, show(key)), state, outcome, work, past], showHistory };
}
