// Turning authentication on and off.
// No password can be checked while authentication is off. So the user root is made anew with the one typed here,
// and this tab logs in with it: nobody is locked out by a root whose password is forgotten, or that has none.
import { session, v3 } from "../api.js";
import { fromText } from "../bytes.js";
import { action, ask, bad, card, DANGER, field, form, h, input, muted, row } from "../dom.js";
import { logIn } from "../login.js";

const ROOT = "root";
// The member may refuse a longer one, and root would be deleted by then.
const PASSWORD_BYTES_MAX = 72;

async function turnOn(password, repeated) {
  if (password !== repeated) return bad("The two passwords differ.");
  if (fromText(password).length > PASSWORD_BYTES_MAX) return bad(`A password has at most ${PASSWORD_BYTES_MAX} bytes.`);
  const [{ users = [] }, { roles = [] }] = await Promise.all([v3("auth/user/list"), v3("auth/role/list")]);
  const exists = users.includes(ROOT);
  const agreed = await ask(
    "Turn authentication on",
    "Every client then needs a user with the permissions for its keys. Clients without one are refused at once.",
    exists ? "The user root gets the password that you have typed." : "This adds the user root, who may do everything.",
  );
  if (!agreed) return;
  const { roles: held = [] } = exists ? await v3("auth/user/get", { name: ROOT }) : {};
  if (exists) await v3("auth/user/delete", { name: ROOT });
  await v3("auth/user/add", { name: ROOT, password });
  if (!roles.includes(ROOT)) await v3("auth/role/add", { name: ROOT });
  for (const role of new Set([ROOT, ...held])) await v3("auth/user/grant", { user: ROOT, role });
  await v3("auth/enable");
  await logIn(ROOT, password);
}

async function turnOff() {
  const consequence =
    "Everyone who reaches a client port may then read and change everything. Users and roles are kept.";
  if (await ask("Turn authentication off", consequence)) await v3("auth/disable");
}

/** The page is opened again when authentication is turned on or off. */
export function switchCard() {
  const outcome = h("div");
  if (session.auth) {
    const control = session.root && row(action("Turn off", outcome, turnOff, DANGER));
    return card("Authentication", muted("Authentication is on."), control, outcome);
  }
  const [password, repeated] = ["root-password", "root-password-again"].map((name) =>
    input(name, { type: "password", required: true, autocomplete: "new-password" }),
  );
  const fields = [field("Password for root", password), field("The same again", repeated)];
  return card(
    "Authentication",
    muted("Authentication is off. Add the users and roles of your clients below, and then turn it on."),
    form("Turn on", outcome, () => turnOn(password.value, repeated.value), fields),
    outcome,
  );
}
