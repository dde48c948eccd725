// The banner of a member that does not serve. It says what /readyz tells anyone.
import { outage, send, sleep } from "./api.js";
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

/** Any other answer to a GET, a refusal too, shows that a bundle is back. */
async function probeStoppedBundles() {
  for (const [bundle, path] of [...outage.stoppedPaths]) {
    if ((await send(path).catch((error) => error)).stopped) continue;
    outage.stoppedPaths.delete(bundle);
    outage.interrupted = true;
  }
}

/** Keeps the banner up to date, and calls `onReady` after each outage. */
export async function followReadiness(onReady) {
  const banner = document.getElementById("unready");
  for (;;) {
    const found = await reasons();
    update(banner, h("strong", {}, "This member is not ready: "), found.join("; "));
    banner.hidden = !found.length;
    await probeStoppedBundles();
    if (outage.interrupted && banner.hidden && document.getElementById("disconnected").hidden) {
      outage.interrupted = false;
      onReady();
    }
    await sleep(POLL_MILLIS);
  }
}
