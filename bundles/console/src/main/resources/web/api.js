// Calls to the member: the JSON gateway, and the console's own routes.
// They count against the user's rate limit. A call that the limit refuses is repeated after a wait, up to ten times.
import { toArray } from "./bytes.js";
import { failure, field, fill, h, input, muted } from "./dom.js";
import { noAnswer, refusal } from "./failures.js";

export const LOGIN_NEEDED = /user name is empty|invalid auth token|revision of auth store is old/;
const RATE_LIMITED = /^etcdserver: limit exceeded: .* (\d+) requests per second$/;
const TIMEOUT_MILLIS = 20000;
const RATE_RETRIES_MAX = 10;

/** The ranges that a user without the root role may read and write are null if that is everything, or unknown. */
export const session = { auth: false, root: false, user: "", readable: null, writable: null };

/** What calls have met, with one path for each stopped bundle. `readiness.js` clears each when it is over. */
export const outage = { interrupted: false, stoppedPaths: new Map() };

export const sleep = (millis) => new Promise((resolve) => setTimeout(resolve, millis));

let loggingIn = null;

/** Asks for a password over the current page, so that an expired token loses no edits. */
function logIn() {
  loggingIn =
    loggingIn ||
    new Promise((resolve) => {
      const previous = sessionStorage.getItem("user");
      const name = input("user", { required: true, autocomplete: "username", value: previous || "" });
      const password = input("password", { type: "password", autocomplete: "current-password" });
      const outcome = h("div", {}, previous && muted("Your session has ended. Log in again to continue."));
      const onsubmit = async (event) => {
        event.preventDefault();
        try {
          const body = JSON.stringify({ name: name.value, password: password.value });
          const response = await send("../v3/auth/authenticate", { method: "POST", body });
          const { token } = await response.json();
          // An authenticator may give another user than the name that was typed.
          const { user } = await (await send("api/session", { headers: { Authorization: token } })).json();
          sessionStorage.setItem("token", token);
          sessionStorage.setItem("user", user);
          dialog.remove();
          loggingIn = null;
          if (session.user && session.user !== user) location.reload();
          else resolve();
        } catch (error) {
          fill(outcome, failure(error));
        }
      };
      const dialog = h(
        "dialog",
        { "aria-label": "Log in", onclose: () => dialog.isConnected && dialog.showModal() },
        h(
          "form",
          { onsubmit },
          h("h2", {}, "Log in"),
          field("User", name),
          field("Password", password),
          outcome,
          h("button", {}, "Log in"),
        ),
      );
      document.body.append(dialog);
      dialog.showModal();
    });
  return loggingIn;
}

export function logOut() {
  sessionStorage.clear();
  location.reload();
}

/** Without a signal of the caller's, gives up after a time. */
export async function send(url, options) {
  const banner = document.getElementById("disconnected");
  let response;
  try {
    response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MILLIS), ...options });
  } catch (error) {
    if (error.name === "AbortError") throw error;
    banner.hidden = false;
    outage.interrupted = true;
    throw noAnswer(url, options);
  }
  banner.hidden = true;
  if (response.ok) return response;
  const error = refusal(url, response.status, await response.text());
  if (error.stopped) outage.stoppedPaths.set(error.stopped, url);
  else if (error.status === 503) outage.interrupted = true;
  throw error;
}

let lastTurn = 0;

/** Spaces out the calls that a rate limit has refused. */
function nextTurn(perSecond) {
  lastTurn = Math.max(lastTurn, Date.now()) + 1000 / perSecond;
  return sleep(lastTurn - Date.now());
}

/** Repeats a call after a login, or when the user's rate limit allows it. Neither refusal has changed anything. */
export async function authorized(url, options) {
  for (let retries = 0; ;) {
    await loggingIn;
    const token = sessionStorage.getItem("token");
    try {
      return await send(url, { ...options, headers: token ? { Authorization: token } : {} });
    } catch (error) {
      const [, perSecond] = RATE_LIMITED.exec(error.message) || [];
      if (perSecond && retries++ < RATE_RETRIES_MAX) await nextTurn(perSecond);
      else if (!LOGIN_NEEDED.test(error.message)) throw error;
      else if (token === sessionStorage.getItem("token")) await logIn();
    }
  }
}

/** An array is sent as several messages of a stream. */
const post = (path, body, options) =>
  authorized(`../v3/${path}`, {
    method: "POST",
    body: [body || {}]
      .flat()
      .map((message) => JSON.stringify(message))
      .join("\n"),
    ...options,
  });
export const v3 = async (path, body, options) => (await post(path, body, options)).json();
export const own = async (path, method) => (await authorized(`api/${path}`, { method })).json();
export const kubernetesJson = async (bytes) =>
  (await authorized("api/kubernetes", { method: "POST", body: toArray(bytes) })).text();

/** Yields each message of a streamed response. */
export async function* stream(path, body, signal) {
  const reader = (await post(path, body, { signal })).body.pipeThrough(new window.TextDecoderStream()).getReader();
  let rest = "";
  try {
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      const lines = part.value.split("\n");
      lines[0] = rest + lines[0];
      rest = lines.pop();
      for (const line of lines.filter(Boolean)) {
        const { result, error } = JSON.parse(line);
        if (error) throw new Error(error.message);
        yield result;
      }
    }
  } finally {
    reader.cancel().catch(() => {});
  }
}
