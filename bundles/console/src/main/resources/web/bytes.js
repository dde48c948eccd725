// Keys and values are binary strings, one character for each byte, so they compare as etcd compares them.

const DECODER = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const HIDDEN = new RegExp("[\\p{Cc}\\p{Cf}\\\\]", "gu");
const BRIEF_CHARACTERS = 80;

/** Sorts after every key; stands for etcd's range end "\0". */
export const END = "\u0100";

export const decode = (base64) => atob(base64 || "");
export const fromText = (text) =>
  Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
export const hexByte = (character) => character.charCodeAt(0).toString(16).padStart(2, "0");
export const hexId = (decimal) => BigInt(decimal || 0).toString(16);

export function toArray(bytes) {
  const array = new Uint8Array(bytes.length);
  for (let i = 0; i < bytes.length; i++) array[i] = bytes.charCodeAt(i);
  return array;
}

/** Null if the bytes are not UTF-8. */
export function toText(bytes) {
  try {
    return DECODER.decode(toArray(bytes));
  } catch (notUtf8) {
    return null;
  }
}

/** The text, or null if it has control characters that a text field would hide or change. */
export function plainText(bytes) {
  return /[^\t\n -~\x80-\xff]/.test(bytes) ? null : toText(bytes);
}

/** One line in which invisible characters and invalid UTF-8 are written as \xNN. */
export function show(bytes) {
  const escape = (part) => (part === "\\" ? "\\\\" : part.replace(/[^]/g, (byte) => `\\x${hexByte(byte)}`));
  const text = toText(bytes);
  return text === null
    ? bytes.replace(/[^ -~]|\\/g, escape)
    : text.replace(HIDDEN, (hidden) => escape(fromText(hidden)));
}

/** As `show`, for lists: a long name loses its middle. */
export function brief(bytes) {
  const characters = [...show(bytes)];
  if (characters.length > BRIEF_CHARACTERS)
    characters.splice(BRIEF_CHARACTERS - 21, characters.length - BRIEF_CHARACTERS + 1, "…");
  return characters.join("");
}

/** As `show`, for the beginning of a value. It does not cut a character in two. */
export function preview(bytes, length) {
  if (bytes.length <= length) return show(bytes);
  let end = length;
  while (end > length - 3 && /[\x80-\xbf]/.test(bytes[end])) end--;
  return `${show(bytes.slice(0, end))}…`;
}

/** The reverse of `show`. */
export const parseKey = (text) =>
  fromText(text).replace(/\\(?:\\|x([0-9a-f]{2}))/gi, (all, hex) =>
    hex ? String.fromCharCode(parseInt(hex, 16)) : "\\",
  );

export const toHex = (bytes) => bytes.replace(/[^]/g, (byte, at) => hexByte(byte) + (at % 16 === 15 ? "\n" : " "));

export function fromHex(text) {
  const digits = text.replace(/\s/g, "");
  if (digits.length % 2 || /[^0-9a-f]/i.test(digits))
    throw new Error("Not saved: write each byte as two hexadecimal digits.");
  return digits.replace(/../g, (pair) => String.fromCharCode(parseInt(pair, 16)));
}

export function prefixEnd(prefix) {
  const stem = prefix.replace(/\xff+$/, "");
  return stem ? stem.slice(0, -1) + String.fromCharCode(stem.charCodeAt(stem.length - 1) + 1) : END;
}

/** The request fields of the range from `from` to before `to`. */
export const range = (from, to) => ({ key: btoa(from || "\0"), range_end: btoa(to === END ? "\0" : to) });

/** A permission's range, as `[from, to]`. */
export function rangeOf(permission) {
  const [from, to] = [decode(permission.key), decode(permission.range_end)];
  return [from, to === "\0" ? END : to || `${from}\0`];
}
