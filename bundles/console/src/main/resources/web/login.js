// The login of this tab. When it ends, the page is taken off the screen. It comes back, with its unsaved edit, only for
// the same user.
import { announceAction, ask, bad, button, failure, field, fill, h, input, muted, row } from "./dom.js";
import { hasUnsavedEdit, mayDiscardEdit } from "./edits.js";
import { send } from "./http.js";

// Behind a reverse proxy, the consoles of several clusters can have one origin.
const [TOKEN, USER, LOGOUT] = ["token", "user", "logout"].map((name) => `${location.pathname} ${name}`);
const main = document.querySelector("main");
const hiddenPage = h("div");

/** Set from the end of a login to the next one. */
let pause = null;

export const token = () => sessionStorage.getItem(TOKEN);
export const isPaused = () => pause !== null;
export const afterLogin = () => pause && pause.ended;
export const hasHiddenEdit = () => hasUnsavedEdit(hiddenPage);

/** The mark of the latest logout in any tab. A token counts only with the mark that it was given under. */
const latestLogout = () => localStorage.getItem(LOGOUT) || "";

export async function logIn(name, password) {
  const body = JSON.stringify({ name, password });
  const { token: given } = await (await send("../v3/auth/authenticate", { method: "POST", body })).json();
  // An authenticator may give another user than the name that was typed.
  const answer = await send("api/session", { token: given }).catch((error) => {
    const hasEnded = error.status === 401 && given === password;
    throw hasEnded ? new Error("A logout has ended this token. Get a new one from its issuer.") : error;
  });
  const { user } = await answer.json();
  const dropsEdit = pause && pause.user && pause.user !== user && hasHiddenEdit();
  if (dropsEdit && !(await ask("Discard edit", `This tab has an edit that ${pause.user} has not saved.`))) return;
  sessionStorage.setItem(TOKEN, given);
  sessionStorage.setItem(LOGOUT, latestLogout());
  announceAction();
}

function showDialog(notice, cancel) {
  const name = input("user", { required: true, autocomplete: "username", value: pause.user });
  const password = input("password", { type: "password", autocomplete: "current-password" });
  const outcome = h("div", {}, notice, hasHiddenEdit() && muted("Your unsaved edit is kept."));
  const onsubmit = (event) => {
    event.preventDefault();
    logIn(name.value, password.value).catch((error) => fill(outcome, failure(error)));
  };
  const fields = [field("User", name), field("Password", password)];
  const dialog = h(
    "dialog",
    { "aria-label": "Log in", onclose: () => dialog.isConnected && dialog.showModal() },
    h("form", { onsubmit }, h("h2", {}, "Log in"), fields, outcome, row(h("button", {}, "Log in"), cancel)),
  );
  pause.dialog = dialog;
  document.body.append(dialog);
  dialog.showModal();
}

function hidePage() {
  pause = { user: sessionStorage.getItem(USER) || "", title: document.title };
  pause.ended = new Promise((resolve) => (pause.end = resolve));
  document.querySelectorAll("dialog").forEach((question) => question.close());
  hiddenPage.append(...main.childNodes);
  document.title = "Quoin console";
  document.getElementById("user").hidden = true;
}

/** Follows the member's refusal of the credentials. Resolves after the next login. */
export function requireLogin(reason) {
  sessionStorage.removeItem(TOKEN);
  if (!pause) {
    hidePage();
    showDialog(pause.user && muted(`${reason || "Your session has ended."} Log in again to continue.`));
  }
  return pause.ended;
}

/** Lets the user of a client certificate log in as another. */
export async function logInByPassword() {
  if (!(await mayDiscardEdit(main)) || pause) return;
  hidePage();
  const cancel = button("Cancel", () => location.reload());
  showDialog(muted(`Your client certificate names the user ${pause.user}.`), cancel);
}

/** Follows the member's acceptance of a token or a certificate. The user is empty while authentication is off. */
export function accept(user) {
  // A certificate does not take the place of the login that the dialog asks for.
  if (pause && user && !token()) return;
  sessionStorage.setItem(USER, user);
  if (!pause || !pause.dialog) return;
  if (pause.user && user && pause.user !== user) {
    // The calls that wait for a login must not be made as another user.
    fill(hiddenPage);
    pause.dialog.remove();
    pause.dialog = null;
    return location.reload();
  }
  pause.dialog.remove();
  fill(main, [...hiddenPage.childNodes]);
  document.title = pause.title;
  document.getElementById("user").hidden = false;
  pause.end();
  pause = null;
}

async function endLogin() {
  const ended = token();
  if (!pause) hidePage();
  sessionStorage.clear();
  const problem = await send("api/logout", { method: "POST", token: ended, keepalive: true }).then(
    () => null,
    (error) => error.status !== 401 && bad(`Logged out, but the token may work until it expires: ${error.message}`),
  );
  if (!problem && !hasHiddenEdit()) location.reload();
  else if (!pause.dialog) showDialog(problem || muted("You have logged out in another tab."));
}

export async function logOut() {
  if (!(await mayDiscardEdit(main))) return;
  localStorage.setItem(LOGOUT, `${Date.now()} ${Math.random()}`);
  await endLogin();
}

/** Ends this tab's login if another tab has logged out since it began. */
export function followLogout() {
  if (token() && sessionStorage.getItem(LOGOUT) !== latestLogout()) endLogin();
}

addEventListener("storage", followLogout);
