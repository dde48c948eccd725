// The Keys page: the tree, one key, and the live watch.
import { parseKey, prefixEnd, show } from "../bytes.js";
import {
  action,
  announceAction,
  button,
  card,
  DANGER,
  failure,
  field,
  fill,
  form,
  h,
  input,
  muted,
  row,
  update,
} from "../dom.js";
import { mayWrite, mayWriteSomewhere } from "../permissions.js";
import { go, keysHref, subject } from "../routes.js";
import { deletePrefix, exportPrefix, importFile } from "./bulk.js";
import { keyDetail } from "./detail.js";
import { newKeyForm } from "./editor.js";
import { eventsCard } from "./events.js";
import { keyTree } from "./tree.js";
import { v2Key, v2Tree } from "./v2.js";

/** The buttons that act on the prefix in the search box, and a function that draws them again when that has changed. */
function prefixControls(search, signal) {
  const [buttons, outcome] = [row(), h("div", { id: "outcome" })];
  const prefix = () => parseKey(search.value);
  const onchange = async () => {
    const [file] = chooser.files;
    chooser.value = "";
    if (file) fill(outcome, await importFile(file, prefix(), outcome).catch(failure));
    announceAction();
  };
  const chooser = input("import", { type: "file", accept: ".json", hidden: true, onchange });
  const draw = () =>
    update(
      buttons,
      mayWriteSomewhere() && button("New key", () => go(keysHref({ prefix: search.value, new: "yes" }))),
      action("Export", outcome, () => exportPrefix(prefix(), signal)),
      mayWriteSomewhere() && button("Import", () => chooser.click()),
      prefix() &&
        mayWrite(prefix(), prefixEnd(prefix())) &&
        action("Delete prefix", outcome, () => deletePrefix(prefix(), outcome), DANGER),
    );
  search.oninput = draw;
  return { elements: [buttons, chooser, outcome], draw };
}

export function keysPage(main, signal) {
  const search = input("prefix");
  const names = h("div", { id: "tree", class: "tree" });
  const detail = h("section", { id: "detail", tabindex: -1 });
  const [controls, events] = [prefixControls(search, signal), eventsCard()];
  let [prefix, markKey, opened] = [null, null, {}];
  const visit = (view) => void go(keysHref({ prefix: show(prefix), ...view }));
  const detailOf = (view) => {
    if (view.key) return keyDetail(parseKey(view.key));
    if (view.v2) return { elements: v2Key(view.v2) };
    return { elements: view.new ? newKeyForm(prefix, (key) => visit({ key: show(key) })) : muted("Choose a key.") };
  };
  const showView = (view) => {
    if (parseKey(view.prefix || "") !== prefix) {
      prefix = parseKey(view.prefix || "");
      search.value = show(prefix);
      markKey = keyTree(names, prefix);
      controls.draw();
    }
    markKey(parseKey(view.key || ""));
    events.showView(view);
    if (opened.subject !== subject()) {
      opened = { subject: subject(), ...detailOf(view) };
      fill(detail, opened.elements);
      if (view.key || view.v2 || view.new) detail.focus();
    }
    if (opened.showHistory) opened.showHistory(Boolean(view.history));
  };
  const finder = form("Search", h("div"), () => visit({ prefix: search.value }), field("Prefix or key", search));
  finder.append(button("Open key", () => (search.value ? visit({ key: search.value }) : search.focus())));
  const v2 = v2Tree((path) => visit({ v2: path }));
  fill(main, h("div", { class: "split" }, card("Keys", finder, controls.elements, names, v2), detail), events.element);
  return showView;
}
