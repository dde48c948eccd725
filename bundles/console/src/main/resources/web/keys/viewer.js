// Shows a value in the formats that fit it.
// A value is hidden if its key has a word such as `secret`, `password` or `token`, or if it holds a private key or a
// JSON field with such a name.
import { button, fill, h, load, muted, row } from "../dom.js";
import { formats } from "./formats.js";

const COLOURED_LENGTH_MAX = 200000;
const JSON_TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*":?|-?\d[\d.eE+-]*|true|false|null)/;
const SECRET_NAME = /secret|passw(or)?d|token|credential|(api|private)[-_.]?key/i;
const SECRET_CONTENT = /PRIVATE KEY-----|"[\w-]{0,40}(secret|password|token)"\s*:/i;

/** A guess, so that a secret is not on the screen before it is asked for. */
export const looksSecret = (key, bytes) => SECRET_NAME.test(key) || SECRET_CONTENT.test(bytes);

function coloured(text) {
  if (text.length > COLOURED_LENGTH_MAX || !/^[[{]/.test(text)) return text;
  const kind = (token) => (token[0] !== '"' ? "literal" : token.endsWith(":") ? "name" : "string");
  const spans = h("span");
  text
    .split(JSON_TOKEN)
    .forEach((part, i) => spans.append(i % 2 ? h("span", { class: `json-${kind(part)}` }, part) : part));
  return spans;
}

function viewer(bytes) {
  const text = h("pre", { id: "value", tabindex: 0 });
  const buttons = formats(bytes).map(([name, render]) =>
    button(name, (event) => {
      buttons.forEach((each) => each.setAttribute("aria-pressed", each === event.target));
      load(text, async () => (name === "JSON" || name === "Kubernetes" ? coloured(await render()) : render()));
    }),
  );
  buttons[0].click();
  const encrypted = bytes.startsWith("k8s:enc:") && muted("Kubernetes has encrypted this value.");
  return bytes ? [row(buttons), encrypted, text] : muted("The value is empty.");
}

/** What `produce` gives, behind a button if `secret`. */
export function concealed(secret, produce) {
  if (!secret) return produce();
  const element = h("div");
  fill(element, muted("This looks like a secret."), row(button("Show value", () => load(element, produce))));
  return element;
}

export const valueView = (key, bytes) => concealed(bytes && looksSecret(key, bytes), () => viewer(bytes));
