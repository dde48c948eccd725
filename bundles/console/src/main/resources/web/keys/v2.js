// The v2 tree and its values.
// It reads a directory whole, and edits or deletes existing keys. The v2 API has its own users, so the console acts as
// v2's `guest`, or as the user that the client certificate names.
import { send } from "../api.js";
import { brief, fromText, show } from "../bytes.js";
import { action, ask, button, DANGER, field, fill, folder, good, h, LINK, muted, paged, row } from "../dom.js";
import { valueView } from "./viewer.js";

const PAGE = 200;
const COMPARE_FAILED = 101;

const url = (key, query) => `../v2/keys${key.split("/").map(encodeURIComponent).join("/")}?${query}`;
const read = async (key) => (await (await send(url(key, "sorted=true"))).json()).node;

/** Changes a node only if it is still as it was read. */
async function unlessChanged(node, options) {
  try {
    return (await (await send(url(node.key, `prevIndex=${node.modifiedIndex}`), options)).json()).node;
  } catch (error) {
    if (error.body && error.body.errorCode === COMPARE_FAILED)
      throw new Error("Not applied: someone else has changed this key. Open it again.");
    throw error;
  }
}

function detail(node, notice) {
  const [all, work] = [h("div"), h("div", {}, notice)];
  const name = show(fromText(node.key));
  const edit = () => {
    const area = h("textarea", { name: "value", spellcheck: "false" }, node.value);
    const outcome = h("div");
    const save = async () => {
      // A write without a time to live would make the key permanent.
      const ttl = node.ttl && (await read(node.key)).ttl;
      const body = new URLSearchParams({ value: area.value, ...(ttl && { ttl }) });
      all.replaceWith(detail(await unlessChanged(node, { method: "PUT", body }), good("Saved.")));
    };
    fill(
      work,
      field("New value", area),
      outcome,
      row(
        action("Save", outcome, save),
        button("Discard", () => fill(work)),
      ),
    );
    area.focus();
  };
  const remove = async () => {
    if (!(await ask("Delete key", `This removes ${name} from the v2 tree.`))) return;
    await unlessChanged(node, { method: "DELETE" });
    fill(all, h("h2", { class: "key" }, name), good("Deleted."));
  };
  fill(
    all,
    h("h2", { class: "key" }, name),
    muted(`v2 · modified at index ${node.modifiedIndex}`, node.ttl && ` · expires in ${node.ttl} s`),
    valueView(node.key, fromText(node.value || "")),
    row(button("Edit", edit), action("Delete", work, remove, DANGER)),
    work,
  );
  return all;
}

/** What `render` makes of a node, or why there is no v2 API. */
const withNode = (path, render) =>
  read(path).then(render, (error) => {
    if (!error.unserved || error.stopped) throw error;
    return muted("The v2 API is off on this member.");
  });

export const v2Key = (path) => withNode(path, detail);
export const v2Tree = (path, open) => withNode(path, (directory) => listing(directory, open));

function listing(directory, open) {
  const nodes = directory.nodes || [];
  const item = (node) => {
    const name = brief(fromText(node.key.split("/").pop()));
    return node.dir ? folder(`${name}/`, () => v2Tree(node.key, open)) : button(name, () => open(node.key), LINK);
  };
  return paged(
    (start = 0) => ({
      items: nodes.slice(start, start + PAGE).map(item),
      next: start + PAGE < nodes.length ? start + PAGE : undefined,
    }),
    "No v2 keys.",
  );
}
