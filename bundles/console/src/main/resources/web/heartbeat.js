// The one source of news for all panels. Each second, a visible window asks the member who the user is, and at which
// revisions the keys and the users are. While it gets no such answer, the whole page is marked as out of date.
import { fill } from "./dom.js";
import { send } from "./http.js";
import { accept, followLogout, requireLogin, token } from "./login.js";

const BEAT_MILLIS = 1000;
export const SILENCE_MILLIS = 5000;

/**
 * `revision` is that of the keys. `epoch` rises when every panel must be read again at once: after the user's own
 * action, a change of users or roles, an outage, and a time in the background. What was read in an earlier epoch is not
 * used again: the member may have been started on other data, which has the same revisions.
 */
export const news = { revision: 0, epoch: 0 };

let wake = () => {};
let access = "";

function mark(reason) {
  const banner = document.getElementById("stale");
  if (banner.hidden === !reason && banner.textContent.startsWith(reason)) return;
  if (!reason) news.epoch++;
  banner.hidden = !reason;
  fill(banner, reason && `${reason} What is shown may be out of date.`);
  document.body.classList.toggle("stale", Boolean(reason));
}

async function beat(onSession, onFailure) {
  followLogout();
  const sent = token();
  try {
    const answer = await send("api/session", { token: sent, signal: AbortSignal.timeout(SILENCE_MILLIS) });
    const { revision, hasLeader, ...session } = await answer.json();
    if (sent !== token()) return;
    accept(session.user);
    mark(hasLeader ? "" : "This member has no leader, so it learns of no changes.");
    if (access !== JSON.stringify(session)) news.epoch++;
    access = JSON.stringify(session);
    news.revision = revision;
    onSession(session);
  } catch (error) {
    if (error.status === 401) {
      mark("");
      if (sent === token()) requireLogin();
    } else {
      mark(error.status ? "This member does not serve the console." : "Disconnected: this member does not answer.");
      onFailure(error);
    }
  }
}

/** Calls one of the two functions after each beat. */
export async function followMember(onSession, onFailure) {
  const beginEpoch = () => {
    news.epoch++;
    wake();
  };
  document.addEventListener("visibilitychange", beginEpoch);
  document.addEventListener("action", beginEpoch);
  for (;;) {
    const next = new Promise((resolve) => (wake = resolve));
    if (!document.hidden) await beat(onSession, onFailure);
    const timer = setTimeout(wake, BEAT_MILLIS);
    await next;
    clearTimeout(timer);
  }
}
