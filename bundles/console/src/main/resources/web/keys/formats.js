// Renders values as text, JSON, hex and Kubernetes objects.
import { kubernetesJson } from "../api.js";
import { fromText, hexByte, plainText, show, toText } from "../bytes.js";

const KUBERNETES = "k8s\0";
const DEPTH_MAX = 32;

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

export const isJson = (bytes) => json(bytes) !== null;
