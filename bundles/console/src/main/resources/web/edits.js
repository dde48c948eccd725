// Unsaved edits. An edit is a text area whose text differs from the one that it began with.
import { fromHex, fromText, plainText, toHex } from "./bytes.js";
import { ask, field, h } from "./dom.js";

const areas = (parent) => [...parent.querySelectorAll("textarea")];

export const hasUnsavedEdit = (parent) => areas(parent).some((area) => area.value !== area.defaultValue);

/** From now on, the edits in an element may be dropped without a question. */
export const releaseEdits = (parent) => areas(parent).forEach((area) => (area.defaultValue = area.value));

/** Asks if an element has an unsaved edit, and returns whether its content may be replaced. */
export async function mayDiscardEdit(parent) {
  if (hasUnsavedEdit(parent) && !(await ask("Discard edit", "Your edit has not been saved."))) return false;
  releaseEdits(parent);
  return true;
}

/**
 * A field for a value, and a function that gives its bytes. A text area has only line feeds, so CRLF is converted
 * both ways. A value with mixed line ends is edited in hex, like a binary one.
 */
export function valueField(label, bytes) {
  const crlf = bytes.includes("\r\n") && !/(^|[^\r])\n/.test(bytes);
  const text = plainText(crlf ? bytes.replace(/\r\n/g, "\n") : bytes);
  const area = h("textarea", { name: "value", spellcheck: "false" }, text === null ? toHex(bytes) : text);
  if (text === null) return { element: field(`${label}, in hex`, area), bytes: () => fromHex(area.value) };
  return {
    element: field(crlf ? `${label}, with CRLF line ends` : label, area),
    bytes: () => fromText(crlf ? area.value.replace(/\n/g, "\r\n") : area.value),
  };
}
