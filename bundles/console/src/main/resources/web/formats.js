// Renders values as text, JSON, hex and Kubernetes objects, and compares two of them.
import { hexByte, plainText, show, toText } from "./bytes.js";

const KUBERNETES = "k8s\0";
const DEPTH_MAX = 32;
const DIFF_CELLS_MAX = 4e6;

// The parts of Kubernetes' protobuf schema that all kinds share: field number to [name, schema].
const TEXT = {};
const ENTRY = { 1: ["key", TEXT], 2: ["value", TEXT] };
const TIME = { 1: ["seconds"], 2: ["nanos"] };
const OBJECT = {
  1: ["metadata", {
    1: ["name", TEXT], 2: ["generateName", TEXT], 3: ["namespace", TEXT], 4: ["selfLink", TEXT], 5: ["uid", TEXT],
    6: ["resourceVersion", TEXT], 7: ["generation"], 8: ["creationTimestamp", TIME], 9: ["deletionTimestamp", TIME],
    10: ["deletionGracePeriodSeconds"], 11: ["labels", ENTRY], 12: ["annotations", ENTRY], 13: ["ownerReferences"],
    14: ["finalizers", TEXT], 17: ["managedFields"],
  }],
};

/** The fields of a protobuf message as `[number, value]`; null if the bytes are no message. */
function fields(bytes) {
  const found = [];
  let at = 0;
  const varint = () => {
    let value = BigInt(0);
    for (let shift = 0; shift < 70 && at < bytes.length; shift += 7) {
      const byte = bytes.charCodeAt(at++);
      value |= BigInt(byte & 127) << BigInt(shift);
      if (byte < 128) return BigInt.asIntN(64, value);
    }
    return NaN;
  };
  while (at < bytes.length) {
    const tag = Number(varint());
    const wire = tag & 7;
    if (!(tag >= 8 && tag < 2 ** 31) || ![0, 1, 2, 5].includes(wire)) return null;
    const value = wire === 1 ? 8 : wire === 5 ? 4 : varint();
    const length = wire ? Number(value) : 0;
    if (Number.isNaN(value) || length < 0 || at + length > bytes.length) return null;
    found.push([tag >> 3, wire ? bytes.slice(at, (at += length)) : value]);
  }
  return found;
}

function outline(message, schema, depth) {
  return message.map(([number, value]) => {
    const [name, inner] = schema[number] || [number];
    const label = `${"  ".repeat(depth)}${name}:`;
    if (typeof value !== "string") return `${label} ${value}\n`;
    const isText = inner === TEXT || (!inner && !/[^ -\xff]/.test(value));
    const nested = !isText && depth < DEPTH_MAX && fields(value);
    return nested ? `${label}\n${outline(nested, inner || {}, depth + 1)}` : `${label} "${show(value)}"\n`;
  }).join("");
}

function kubernetes(bytes) {
  const envelope = bytes.startsWith(KUBERNETES) && fields(bytes.slice(KUBERNETES.length));
  if (!envelope) return null;
  const [type, object] = [1, 2].map((number) => fields(String(new Map(envelope).get(number) || "")));
  return type && object && outline(type, { 1: ["apiVersion", TEXT], 2: ["kind", TEXT] }, 0) + outline(object, OBJECT, 0);
}

/** Indents the tokens as they are: printing the parsed value would round large numbers and drop repeated names. */
function json(bytes) {
  const text = /^\s*[[{]/.test(bytes) && toText(bytes);
  if (!text) return null;
  try {
    JSON.parse(text);
  } catch (notJson) {
    return null;
  }
  let depth = 0;
  const line = () => `\n${"  ".repeat(Math.min(depth, DEPTH_MAX))}`;
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    if (token === "{" || token === "[") depth++;
    if (token === "}" || token === "]") depth--;
    if (["{", "[", ","].includes(token)) return token + line();
    if (token === "}" || token === "]") return line() + token;
    return token === ":" ? ": " : token.trim();
  });
}

function hex(bytes) {
  return (bytes.match(/[^]{1,16}/g) || []).map((part, i) =>
    `${(i * 16).toString(16).padStart(6, "0")}  ${Array.from(part, hexByte).join(" ").padEnd(47)}  ${part.replace(/[^ -~]/g, ".")}`).join("\n");
}

/** The formats that fit a value, the best first, as `[name, render]`. */
export function formats(bytes) {
  const decoded = [["Kubernetes", kubernetes(bytes)], ["JSON", json(bytes)], ["Text", plainText(bytes)]]
    .filter(([, text]) => text !== null).map(([name, text]) => [name, () => text]);
  const escaped = plainText(bytes) === null ? [["Text", () => bytes.split("\n").map(show).join("\n")]] : [];
  return [...decoded, ["Hex", () => hex(bytes)], ...escaped];
}

/** The lines of both values as `[sign, line]`. A changed part too large to align is shown as removed and added whole. */
export function diff(before, after) {
  const [a, b] = [before, after].map((bytes) => (bytes ? formats(bytes)[0][1]().split("\n") : []));
  let start = 0;
  let tail = 0;
  while (start < Math.min(a.length, b.length) && a[start] === b[start]) start++;
  while (start + tail < Math.min(a.length, b.length) && a[a.length - 1 - tail] === b[b.length - 1 - tail]) tail++;
  const [old, now] = [a, b].map((lines) => lines.slice(start, lines.length - tail));
  const aligned = old.length * now.length <= DIFF_CELLS_MAX;
  const width = now.length + 1;
  const common = new Uint16Array(aligned ? (old.length + 1) * width : 0);
  for (let i = old.length - 1; aligned && i >= 0; i--) {
    for (let j = now.length - 1; j >= 0; j--) {
      const at = i * width + j;
      common[at] = old[i] === now[j] ? common[at + width + 1] + 1 : Math.max(common[at + width], common[at + 1]);
    }
  }
  const lines = a.slice(0, start).map((line) => [" ", line]);
  for (let i = 0, j = 0; i < old.length || j < now.length;) {
    const removed = j === now.length || !aligned || common[(i + 1) * width + j] >= common[i * width + j + 1];
    if (old[i] === now[j]) {
      lines.push([" ", old[i++]]);
      j++;
    } else {
      lines.push(i < old.length && removed ? ["-", old[i++]] : ["+", now[j++]]);
    }
  }
  return lines.concat(a.slice(a.length - tail).map((line) => [" ", line]));
}
