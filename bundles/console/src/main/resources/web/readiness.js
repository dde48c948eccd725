// The banner of a member that does not serve. It says what /readyz tells anyone.
import { h, update } from "./dom.js";
import { send, sleep } from "./http.js";

// Neither a quorum nor a vote is needed to show this member.
const READYZ = "../readyz?exclude=linearizable_read&exclude=non_learner";
const POLL_MILLIS = 2000;

async function reasons() {
  const text = await send(READYZ).then(
    () => "",
    (error) => error.message,
  );
  const all = [...new Set(Array.from(text.matchAll(/^\[-\]\w+ failed: (.*)$/gm), (match) => match[1]))];
  return all.filter((reason) => !all.some((shorter) => shorter !== reason && reason.includes(shorter)));
}

export const isReady = () => document.getElementById("unready").hidden;

export async function followReadiness() {
  const banner = document.getElementById("unready");
  for (; ; await sleep(POLL_MILLIS)) {
    if (document.hidden) continue;
    const found = await reasons();
    update(banner, h("strong", {}, "This member is not ready: "), found.join("; "));
    banner.hidden = !found.length;
  }
}
