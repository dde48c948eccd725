// The Keys page: the tree, one key, and the live watch.
import { parseKey, prefixEnd, show } from "../bytes.js";
import {
  action,
  button,
  card,
  DANGER,
  failure,
  field,
  fill,
  folder,
  form,
  h,
  input,
  load,
  muted,
  row,
} from "../dom.js";
import { mayWrite, mayWriteSomewhere } from "../permissions.js";
import { currentView, go, keysHref, within } from "../routes.js";
import { deletePrefix, exportPrefix, importFile } from "./bulk.js";
import { openKey } from "./detail.js";
import { newKeyForm } from "./editor.js";
import { eventsPanel } from "./events.js";
import { keyTree } from "./tree.js";
import { v2Key, v2Tree } from "./v2.js";

function prefixControls(prefix, signal) {
  const outcome = h("div", { id: "outcome" });
  const onchange = () => {
    const [file] = chooser.files;
    chooser.value = "";
    if (file)
      importFile(file, prefix, outcome)
        .catch(failure)
        .then((result) => fill(outcome, result));
  };
  const chooser = input("import", { type: "file", accept: ".json", hidden: true, onchange });
  return [
    row(
      mayWriteSomewhere() && button("New key", () => go(keysHref({ prefix: show(prefix), new: "yes" }))),
      action("Export", outcome, () => exportPrefix(prefix, signal)),
      mayWriteSomewhere() && [button("Import", () => chooser.click()), chooser],
      prefix &&
        mayWrite(prefix, prefixEnd(prefix)) &&
        action("Delete prefix", outcome, () => deletePrefix(prefix), DANGER),
    ),
    outcome,
  ];
}

export function keysPage(main, signal) {
  const search = input("prefix");
  const [controls, names] = [h("div"), h("div", { id: "tree", class: "tree" })];
  const detail = h("section", { id: "detail", tabindex: -1 });
  let [prefix, markKey, listing, following] = [null, null, within(signal), within(signal)];
  let opened = null;
  const events = eventsPanel(signal);
  const visit = (view) => {
    opened = null;
    if (!go(keysHref({ prefix: show(prefix), ...view }))) showView(currentView().parameters);
  };
  const detailOf = (view, closed) => {
    if (view.key) return openKey(parseKey(view.key), view.history, closed);
    if (view.v2) return v2Key(view.v2);
    return view.new ? newKeyForm(prefix, (key) => visit({ key: show(key) })) : muted("Choose a key.");
  };
  const showView = (view) => {
    if (parseKey(view.prefix || "") !== prefix) {
      prefix = parseKey(view.prefix || "");
      search.value = show(prefix);
      listing.abort();
      listing = within(signal);
      markKey = keyTree(names, prefix, listing.signal);
      fill(controls, prefixControls(prefix, signal));
    }
    markKey(parseKey(view.key || ""));
    events.showView(view);
    // Starting or stopping the watch loses no edit.
    const wanted = JSON.stringify([prefix, view.key, view.history, view.v2, view.new]);
    if (wanted === opened) return;
    opened = wanted;
    following.abort();
    const mine = (following = within(signal));
    load(detail, () => detailOf(view, mine.signal));
    if (view.key || view.v2 || view.new) detail.focus();
  };
  const finder = form("Search", h("div"), () => visit({ prefix: search.value }), field("Prefix or key", search));
  finder.append(button("Open key", () => (search.value ? visit({ key: search.value }) : search.focus())));
  const v2 = h(
    "div",
    { class: "tree" },
    folder("v2 tree", () => v2Tree("/", (path) => visit({ v2: path }))),
  );
  fill(main, h("div", { class: "split" }, card("Keys", finder, controls, names, h("hr"), v2), detail), events.element);
  return showView;
}
