// Compares two values line by line.
import { button, h, plural } from "../dom.js";
import { formats } from "./formats.js";

const DIFF_CELLS_MAX = 4e6;
const CONTEXT_LINES = 3;

/** The lines of both values as `[sign, line]`. A change too large to align is shown as removed and added whole. */
async function diff(before, after) {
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

/** Unchanged lines, of which only those next to a change are shown at first. */
function folded(lines, isFirst, isLast) {
  const [from, to] = [isFirst ? 0 : CONTEXT_LINES, lines.length - (isLast ? 0 : CONTEXT_LINES)];
  if (to - from < 2 || (isFirst && isLast)) return lines.join("");
  const unfold = (event) => event.target.replaceWith(lines.slice(from, to).join(""));
  const fold = button(`Show ${plural(to - from, "unchanged line")}`, unfold, { class: "link fold" });
  return [lines.slice(0, from).join(""), fold, lines.slice(to).join("")];
}

export async function diffView(before, after) {
  const runs = [];
  for (const [sign, line] of await diff(before, after)) {
    if (!runs.length || runs[runs.length - 1].sign !== sign) runs.push({ sign, lines: [] });
    runs[runs.length - 1].lines.push(`${sign} ${line}\n`);
  }
  const render = ({ sign, lines }, i) =>
    sign === " " ? folded(lines, i === 0, i === runs.length - 1) : h(sign === "+" ? "ins" : "del", {}, lines.join(""));
  return h("pre", { tabindex: 0 }, runs.map(render));
}
