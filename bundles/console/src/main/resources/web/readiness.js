// The banner of a member that does not serve. It says what /readyz tells anyone.
import { send, sleep } from "./api.js";
import { h, update } from "./dom.js";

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

/** Keeps the banner up to date, and calls `onReady` when it goes. */
export async function followReadiness(onReady) {
  const banner = document.getElementById("unready");
  for (;;) {
    const found = await reasons();
    const wasShown = !banner.hidden;
    update(banner, h("strong", {}, "This member is not ready: "), found.join("; "));
    banner.hidden = !found.length;
    if (wasShown && banner.hidden && document.getElementById("disconnected").hidden) onReady();
    await sleep(POLL_MILLIS);
  }
}
