// Calls to the member: the JSON gateway, and the console's own routes.
// They count against the user's rate limit. A call that the limit refuses is repeated after a wait, up to ten times.
import { toArray } from "./bytes.js";
import { send, sleep } from "./http.js";
import { afterLogin, requireLogin, token } from "./login.js";

const LOGIN_NEEDED = /user name is empty|invalid auth token/;
const OLD_JWT = /revision of auth store is old/;
const RATE_LIMITED = /^etcdserver: limit exceeded: .* (\d+) requests per second$/;
const RATE_RETRIES_MAX = 10;

/** The ranges that a user without the root role may read and write are null if that is everything, or unknown. */
export const session = { auth: false, root: false, user: "", readable: null, writable: null };

let lastTurn = 0;

/** Spaces out the calls that a rate limit has refused. */
function nextTurn(perSecond) {
  lastTurn = Math.max(lastTurn, Date.now()) + 1000 / perSecond;
  return sleep(lastTurn - Date.now());
}

/** Repeats a call after a login, or when the user's rate limit allows it. Neither refusal has changed anything. */
export async function authorized(url, options) {
  for (let retries = 0; ;) {
    await afterLogin();
    const sent = token();
    try {
      return await send(url, { ...options, token: sent });
    } catch (error) {
      const [, perSecond] = RATE_LIMITED.exec(error.message) || [];
      const isOld = OLD_JWT.test(error.message);
      if (perSecond && retries++ < RATE_RETRIES_MAX) await nextTurn(perSecond);
      else if (!isOld && !LOGIN_NEEDED.test(error.message)) throw error;
      else if (sent === token()) await requireLogin(isOld && "A JWT ends with each change of users or roles.");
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
export const own = async (path, method = "GET", body) => (await authorized(`api/${path}`, { method, body })).json();
export const kubernetesJson = async (bytes) =>
  (await authorized("api/kubernetes", { method: "POST", body: toArray(bytes) })).text();

/** Yields each message of a streamed response. */
export async function* stream(path, body, signal) {
  const response = await post(path, body, signal && { signal });
  const reader = response.body.pipeThrough(new window.TextDecoderStream()).getReader();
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
