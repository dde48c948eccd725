// Renders values as text, JSON, hex and Kubernetes objects, and compares two of them.
import { kubernetesJson } from "./api.js";
import { fromText, hexByte, plainText, show, toText } from "./bytes.js";

const KUBERNETES = "k8s\0";
const DEPTH_MAX = 32;
const DIFF_CELLS_MAX = 4e6;

async function kubernetes(bytes) {
  try {
    return json(fromText(await kubernetesJson(bytes)));
  } catch (error) {
    if (error.status !== 422) throw error;
    return `Not decoded: ${error.message}.\n\n${hex(bytes)}`;
  }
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
  return (bytes.match(/[^]{1,16}/g) || [])
    .map(
      (part, i) =>
        `${(i * 16).toString(16).padStart(6, "0")}  ${Array.from(part, hexByte).join(" ").padEnd(47)}  ${part.replace(/[^ -~]/g, ".")}`,
    )
    .join("\n");
}

/** The formats that fit a value, the best first, as `[name, render]`. `render` may return a promise. */
export function formats(bytes) {
  const decoded = [
    ["JSON", json(bytes)],
    ["Text", plainText(bytes)],
  ]
    .filter(([, text]) => text !== null)
    .map(([name, text]) => [name, () => text]);
  const escaped = plainText(bytes) === null ? [["Text", () => bytes.split("\n").map(show).join("\n")]] : [];
  const object = bytes.startsWith(KUBERNETES) ? [["Kubernetes", () => kubernetes(bytes)]] : [];
  return [...object, ...decoded, ["Hex", () => hex(bytes)], ...escaped];
}

/** The lines of both values as `[sign, line]`. A change too large to align is shown as removed and added whole. */
export async function diff(before, after) {
  const [a, b] = await Promise.all(
    [before, after].map(async (bytes) => (bytes ? (await formats(bytes)[0][1]()).split("\n") : [])),
  );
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
