// The v2 tree and its values.
// It reads a directory whole, and edits or deletes existing keys. No v3 permission covers a v2 key, so the member lets
// only root use this. The v2 API then sees its own `guest`, or the user that the client certificate names.
import { own, session } from "../api.js";
import { brief, fromText, show, toText } from "../bytes.js";
import { action, ask, button, DANGER, fill, folder, good, h, kept, LINK, muted, row } from "../dom.js";
import { mayDiscardEdit, valueField } from "../edits.js";
import { firstPages, listPanel, panel } from "../panel.js";
import { conflict, mayOverwrite } from "./editor.js";
import { valueView } from "./viewer.js";

// A change of the v2 tree does not show in the revision.
const POLL = { every: 2000 };
const [NOT_FOUND, COMPARE_FAILED] = [100, 101];

const codeOf = (error) => error.body && error.body.errorCode;
const call = (key, query, method, body) =>
  own(`v2/keys${key.split("/").map(encodeURIComponent).join("/")}?${query}`, method, body);

/** Null if there is no such node. */
async function read(key) {
  try {
    return (await call(key, "sorted=true")).node;
  } catch (error) {
    if (codeOf(error) === NOT_FOUND) return null;
    throw error.unserved ? new Error("The v2 API is off on this member.") : error;
  }
}

/** Changes a node only if it is still as it was read. */
const unlessChanged = (node, method, body) =>
  call(node.key, `prevIndex=${node.modifiedIndex}`, method, body).catch((error) => {
    throw [NOT_FOUND, COMPARE_FAILED].includes(codeOf(error)) ? conflict() : error;
  });

/** `shown()` gives the node that is on the page. */
function editor(shown, close) {
  const edited = shown();
  const [value, outcome] = [valueField("New value", fromText(edited.value || "")), h("div")];
  const save = async () => {
    const [node, text] = [shown(), toText(value.bytes())];
    if (!node) throw new Error("Not applied: this key has been deleted, or has expired.");
    if (text === null) throw new Error("Not saved: a v2 value must be UTF-8.");
    if (node.modifiedIndex !== edited.modifiedIndex && !(await mayOverwrite(node.key, fromText(node.value || ""))))
      return;
    // A write without a time to live would make the key permanent.
    const ttl = node.expiration && Math.max(1, ((await read(node.key)) || {}).ttl || 0);
    await unlessChanged(node, "PUT", new URLSearchParams({ value: text, ...(ttl && { ttl }) }));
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

export function v2Key(path) {
  const [name, outcome, work] = [show(fromText(path)), h("div"), h("div")];
  let current = null;
  const close = (result) => {
    fill(work);
    fill(outcome, result);
  };
  const edit = async () => {
    if (!(await mayDiscardEdit(work))) return;
    close();
    fill(
      work,
      editor(() => current, close),
    );
    work.querySelector("textarea").focus();
  };
  const remove = async (node) => {
    if (!(await ask("Delete key", `This removes ${name} from the v2 tree.`))) return;
    await unlessChanged(node, "DELETE");
    return good("Deleted.");
  };
  const render = (node) => {
    current = node;
    if (!node) return muted("This key does not exist.");
    return [
      muted(`v2 · modified at index ${node.modifiedIndex}`, node.ttl && ` · expires in ${node.ttl} s`),
      kept(node.value || "", h("div", {}, valueView(path, fromText(node.value || "")))),
      row(
        button("Edit", edit),
        action("Delete", outcome, () => remove(node), DANGER),
      ),
    ];
  };
  return [h("h2", { class: "key" }, name), panel(() => read(path), render, POLL), outcome, work];
}

function directory(path, open) {
  const list = async (pages) => {
    const { nodes = [] } = (await read(path)) || {};
    const items = nodes.map(({ key, dir }) => ({ name: dir ? `${key}/` : key, key, dir }));
    return firstPages(items, pages);
  };
  const entry = ({ key, dir }) => {
    const name = brief(fromText(key.split("/").pop()));
    return dir ? folder(`${name}/`, () => directory(key, open)) : button(name, () => open(key), LINK);
  };
  return listPanel(list, entry, "No v2 keys.", POLL);
}

export const v2Tree = (open) =>
  session.root && [
    h("hr"),
    h(
      "div",
      { class: "tree" },
      folder("v2 tree", () => directory("/", open)),
    ),
  ];
