// Elements and common controls. Strings become text nodes, never markup.

const nodes = (children) => children.flat(Infinity).filter((child) => child || child === 0);

export function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes || {})) {
    if (name.startsWith("on")) element[name] = value;
    else if (value !== false && value !== undefined) element.setAttribute(name, value === true ? "" : value);
  }
  element.append(...nodes(children));
  return element;
}

export const fill = (element, ...children) => element.replaceChildren(...nodes(children));
export const card = (title, ...children) => h("section", {}, h("h2", {}, title), children);
export const row = (...children) => h("div", { class: "row" }, children);
export const muted = (...text) => h("p", { class: "muted" }, text);
export const good = (...text) => h("p", { class: "note good", role: "status" }, text);
export const bad = (...text) => h("p", { class: "note bad", role: "alert" }, text);
export const names = (...text) => h("div", { class: "names" }, text);
export const field = (label, control) => h("label", {}, label, control);
export const input = (name, more) =>
  h("input", { name, autocomplete: "off", autocapitalize: "off", spellcheck: "false", ...more });
export const select = (name, options) =>
  h(
    "select",
    { name },
    options.map((option) => h("option", { value: option }, option)),
  );
export const progress = (text, value, max) =>
  h("p", {}, h("progress", max ? { value, max, "aria-label": text } : { "aria-label": text }), text);
export const count = (number) => Number(number || 0).toLocaleString("en");
export const plural = (number, noun) => `${count(number)} ${noun}${Number(number) === 1 ? "" : "s"}`;

export function size(bytes) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return power ? `${(bytes / 1024 ** power).toFixed(1)} ${" KMGT"[power]}iB` : `${bytes} B`;
}

export function failure(error) {
  if (error.name === "AbortError") return "";
  const denied = error.status === 403 && !error.plain;
  return bad(denied ? `Refused: ${error.message}. Log in as a user who has the permission.` : error.message);
}

export function duration(seconds) {
  const [hours, minutes] = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60];
  if (hours) return `${count(hours)} h ${minutes} min`;
  return `${minutes ? `${minutes} min ` : ""}${Math.floor(seconds % 60)} s`;
}

/** On a phone, each row of a table of the style "stack" becomes a block, with its headings beside the cells. */
export function table(headings, rows, empty, style = headings.length > 2 && "stack") {
  if (!rows.length) return muted(empty);
  const head = headings.map((heading) => h("th", { scope: "col" }, heading));
  const cell = (content, column) => h("td", { "data-label": headings[column] }, content);
  const body = rows.map((cells) => h("tr", {}, cells.map(cell)));
  return h(
    "div",
    { class: "scroll" },
    h("table", { class: style }, h("thead", {}, h("tr", {}, head)), h("tbody", {}, body)),
  );
}

/** Marks an element with a state of its own. `update` leaves it alone while its parent has one with that key. */
export function kept(key, element) {
  element.keptAs = key;
  return element;
}

const keyOf = (node) => node.keptAs;

/** The old node, changed to look and act like the next one, or else the next one. */
function patched(old, next) {
  if (!old || !old.cloneNode().isEqualNode(next.cloneNode())) return next;
  if (old.nodeName === "BUTTON") old.onclick = next.onclick;
  patchChildren(old, [...next.childNodes]);
  return old;
}

function patchChildren(parent, nexts) {
  const olds = [...parent.childNodes];
  const byKey = new Map(olds.map((old) => [keyOf(old), old]));
  const plain = olds.filter((old) => keyOf(old) === undefined);
  const counterpart = (next) =>
    keyOf(next) === undefined ? patched(plain.shift(), next) : byKey.get(keyOf(next)) || next;
  const wanted = new Set(nexts.map(counterpart));
  olds.forEach((old) => wanted.has(old) || old.remove());
  let position = parent.firstChild;
  for (const node of wanted) {
    if (node === position) position = position.nextSibling;
    else parent.insertBefore(node, position);
  }
}

/** As `fill`, but what is unchanged is left alone, so that it stays selected and is not announced again. */
export function update(element, ...children) {
  const asNode = (child) => (child instanceof Node ? child : document.createTextNode(child));
  patchChildren(element, nodes(children).map(asNode));
}

/** Shows "Loading…" in an element, then what `produce` returns or why it failed. The latest call wins. */
export async function load(element, produce) {
  const turn = (element.turn = {});
  fill(element, muted("Loading…"));
  const content = await Promise.resolve().then(produce).catch(failure);
  if (element.turn === turn) fill(element, content);
}

/** Has every panel read again, because the user may have changed something. */
export const announceAction = () => document.dispatchEvent(new Event("action"));

/** A handler that runs one action at a time, and shows its result or failure in `outcome`. */
function guarded(outcome, action) {
  return async (event) => {
    event.preventDefault();
    const control = event.currentTarget;
    if (control.hasAttribute("aria-disabled")) return;
    control.setAttribute("aria-disabled", "true");
    fill(outcome, await Promise.resolve().then(action).catch(failure));
    control.removeAttribute("aria-disabled");
    announceAction();
  };
}

export const button = (label, onclick, more) => h("button", { type: "button", onclick, ...more }, label);
export const action = (label, outcome, run, more) => button(label, guarded(outcome, run), more);
export const form = (label, outcome, run, ...fields) =>
  h("form", { class: "row", onsubmit: guarded(outcome, run) }, fields, h("button", {}, label));
export const DANGER = { class: "danger" };
export const LINK = { class: "link" };

/** Asks before a destructive action. Cancel has the focus. */
export function ask(verb, ...consequences) {
  return new Promise((resolve) => {
    const dialog = h(
      "dialog",
      { "aria-label": verb },
      h("h2", {}, `${verb}?`),
      consequences.flat().map((part) => (typeof part === "string" ? h("p", {}, part) : part)),
      row(
        button("Cancel", () => dialog.close(), { autofocus: true }),
        button(verb, () => dialog.close("yes"), DANGER),
      ),
    );
    dialog.onclose = () => {
      dialog.remove();
      resolve(dialog.returnValue === "yes");
    };
    document.body.append(dialog);
    dialog.showModal();
  });
}

/** A folder that has its content only while it is open. */
export function folder(label, produce) {
  const content = h("div");
  return h(
    "details",
    { ontoggle: (event) => load(content, () => event.target.open && produce()) },
    h("summary", {}, label),
    content,
  );
}
