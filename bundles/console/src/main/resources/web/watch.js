// Watches. A browser opens six connections to a host, so all ranges share one, and a hidden tab holds none.
// A broken watch keeps trying, and resumes after the last change that it saw. If that revision is compacted, the tree
// and the key are read again, and the live watch says that changes may be missing.
import { LOGIN_NEEDED, own, sleep, stream } from "./api.js";
import { bad, update } from "./dom.js";
import { within } from "./routes.js";

const RETRY_MILLIS = 1000;
const REFUSED_RETRY_MILLIS_MAX = 30000;

function visibilityChange(signal) {
  return new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true, signal }));
}

/** Reads one stream. Returns if it has to be opened again at a later revision; else throws why it has ended. */
async function readEvents(requests, signal, { onEvent, onGap }, onLive) {
  const messages = requests.map((request) => ({ create_request: request }));
  let created = 0;
  for await (const result of stream("watch", messages, signal)) {
    const oldest = Number(result.compact_revision || 0);
    if (oldest) {
      await onGap(oldest);
      for (const request of requests) if (request.start_revision < oldest) request.start_revision = oldest;
      return;
    }
    if (result.canceled) {
      const reason = (result.cancel_reason || "the watch was canceled").replace(/^rpc error: .*? desc = /, "");
      throw Object.assign(new Error(reason), { canceled: true });
    }
    // The member numbers a stream's watches in the order of their creation.
    const request = requests[Number(result.watch_id || 0)];
    if (result.created) {
      request.start_revision = request.start_revision || Number(result.header.revision) + 1;
      if (++created === requests.length) onLive();
    }
    for (const event of result.events || []) {
      request.start_revision = Number(event.kv.mod_revision) + 1;
      onEvent(event);
    }
  }
  throw new Error("the member has closed the connection");
}

/**
 * Watches until the signal aborts. Whatever else ends it is shown in `notice`, and it resumes behind the last event.
 * The listener has `onEvent(event)`; `onGap(revision)`, if changes before that revision were compacted unseen; and
 * `onLive(isLive)`.
 */
export async function watch(requests, signal, notice, { onEvent, onGap = () => {}, onLive = () => {} }) {
  let refusals = 0;
  const live = () => {
    refusals = 0;
    update(notice);
    onLive(true);
  };
  while (!signal.aborted) {
    if (document.hidden) await visibilityChange(signal);
    const attempt = within(signal);
    visibilityChange(attempt.signal).then(() => attempt.abort());
    const error = await readEvents(requests, attempt.signal, { onEvent, onGap }, live).catch((thrown) => thrown);
    const failed = error && !attempt.signal.aborted;
    attempt.abort();
    if (!failed) continue;
    const reason = error instanceof TypeError ? "the connection was lost" : error.message.replace(/\.$/, "");
    update(notice, bad(`Live updates have stopped: ${reason}. Trying again…`));
    onLive(false);
    // Any other call asks for the password.
    if (LOGIN_NEEDED.test(error.message)) await own("session").catch(() => {});
    const factor = error.canceled || error.status === 403 ? 2 ** refusals++ : 1;
    await sleep(Math.min(REFUSED_RETRY_MILLIS_MAX, factor * RETRY_MILLIS));
  }
}
