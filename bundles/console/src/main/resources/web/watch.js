// Watches. A browser opens six connections to a host, so all ranges share one, and a hidden tab holds none.
import { LOGIN_NEEDED, own, sleep, stream } from "./api.js";
import { within } from "./routes.js";

const RETRY_MILLIS = 1000;

function visibilityChange(signal) {
  return new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true, signal }));
}

/** Reads one stream. Returns why the watch cannot go on, or nothing if it can. */
async function readEvents(requests, signal, onEvent, onState) {
  for await (const result of stream(
    "watch",
    requests.map((request) => ({ create_request: request })),
    signal,
  )) {
    if (result.canceled && LOGIN_NEEDED.test(result.cancel_reason)) return void (await own("session"));
    if (result.canceled) return result.cancel_reason || "its revision has been compacted";
    // The member numbers a stream's watches in the order of their creation.
    const request = requests[Number(result.watch_id || 0)];
    if (result.created) {
      request.start_revision = request.start_revision || Number(result.header.revision) + 1;
      onState("live");
    }
    for (const event of result.events || []) {
      request.start_revision = Number(event.kv.mod_revision) + 1;
      onEvent(event);
    }
  }
}

/** Watches until the signal or a refusal ends it; after a disconnection, resumes behind the last event. */
export async function watch(requests, signal, onEvent, onState) {
  while (!signal.aborted) {
    if (document.hidden) await visibilityChange(signal);
    const attempt = within(signal);
    visibilityChange(attempt.signal).then(() => attempt.abort());
    const reason = await readEvents(requests, attempt.signal, onEvent, onState).catch(
      (error) => error.status === 403 && error.message,
    );
    if (reason) onState("ended", reason);
    else if (!attempt.signal.aborted) onState("reconnecting");
    attempt.abort();
    if (reason) return;
    await sleep(RETRY_MILLIS);
  }
}
