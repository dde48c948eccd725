// Calls to the member: the JSON gateway, and the console's own routes.
import { prefixEnd, rangeOf, toArray } from "./bytes.js";
import { failure, field, fill, h, input, muted } from "./dom.js";

const LOGIN_NEEDED = /user name is empty|invalid auth token|revision of auth store is old/;
const TIMEOUT_MILLIS = 20000;

/** `readable` lists the ranges that a user without the root role may read; null if that is everything, or unknown. */
export const session = { auth: false, root: false, user: "", readable: null };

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
          sessionStorage.setItem("token", (await response.json()).token);
          sessionStorage.setItem("user", name.value);
          dialog.remove();
          loggingIn = null;
          if (session.user && session.user !== name.value) location.reload();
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
    throw new Error("Disconnected: the member did not answer. A change that was under way may have been applied.");
  }
  banner.hidden = true;
  if (response.ok) return response;
  const text = await response.text();
  const json = text.startsWith("{") ? JSON.parse(text) : {};
  const off = response.status === 404 && url.startsWith("../v3/");
  const message = off
    ? "The console needs the JSON gateway. Start the member without --enable-grpc-gateway=false."
    : json.message || (json.error && json.error.message) || text || `HTTP status ${response.status}`;
  throw Object.assign(new Error(message), { status: response.status, body: json });
}

async function authorized(url, options) {
  for (;;) {
    await loggingIn;
    const token = sessionStorage.getItem("token");
    try {
      return await send(url, { ...options, headers: token ? { Authorization: token } : {} });
    } catch (error) {
      if (!LOGIN_NEEDED.test(error.message)) throw error;
      if (token === sessionStorage.getItem("token")) await logIn();
    }
  }
}

const post = (path, body, options) =>
  authorized(`../v3/${path}`, { method: "POST", body: JSON.stringify(body || {}), ...options });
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

/** Watches until the signal or a refusal ends it; after a disconnection, resumes behind the last event. */
export async function watch(request, signal, onEvent, onState) {
  let start = request.start_revision;
  while (!signal.aborted) {
    try {
      for await (const result of stream("watch", { create_request: { ...request, start_revision: start } }, signal)) {
        if (result.canceled && LOGIN_NEEDED.test(result.cancel_reason)) {
          await own("session");
          break;
        }
        if (result.canceled) return onState("ended", result.cancel_reason || "its revision has been compacted");
        if (result.created) {
          start = start || Number(result.header.revision) + 1;
          onState("live");
        }
        for (const event of result.events || []) {
          start = Number(event.kv.mod_revision) + 1;
          onEvent(event);
        }
      }
    } catch (error) {
      if (error.status === 403) return onState("ended", error.message);
    }
    if (!signal.aborted) onState("reconnecting");
    await sleep(1000);
  }
}

export async function metrics() {
  const text = await (await send("../metrics")).text();
  return text
    .split("\n")
    .map((line) => /^(\w+)(\{.*\})? (\S+)$/.exec(line))
    .filter(Boolean)
    .map(([, name, labels, value]) => ({ name, labels: labels || "", value: Number(value) }));
}

export const total = (samples, name) =>
  samples.reduce((sum, sample) => (sample.name === name ? sum + sample.value : sum), 0);

/** The roles of a user, each with its permissions. */
export async function rolesOf(name) {
  const { roles = [] } = await v3("auth/user/get", { name });
  return Promise.all(roles.map(roleOf));
}

export async function roleOf(role) {
  return { role, permissions: role === "root" ? [] : (await v3("auth/role/get", { role })).perm || [] };
}

export async function openSession() {
  Object.assign(session, await own("session"), { readable: null });
  if (session.root) return;
  session.user = sessionStorage.getItem("user") || session.user;
  const roles = await rolesOf(session.user).catch(() => null);
  if (!roles) return;
  const ranges = roles
    .flatMap((role) => role.permissions)
    .filter((permission) => permission.permType !== "WRITE")
    .map(rangeOf);
  session.readable = [];
  for (const [from, to] of ranges.sort((a, b) => (a[0] < b[0] ? -1 : 1))) {
    const last = session.readable[session.readable.length - 1];
    if (!last || last[1] < from) session.readable.push([from, to]);
    else if (last[1] < to) last[1] = to;
  }
}

/** The parts of a prefix that the user may read. If there are none, the whole prefix, so that the member refuses it. */
export function readableRanges(prefix) {
  const end = prefixEnd(prefix);
  const parts = (session.readable || [])
    .map(([from, to]) => [from > prefix ? from : prefix, to < end ? to : end])
    .filter(([from, to]) => from < to);
  return parts.length ? parts : [[prefix, end]];
}
