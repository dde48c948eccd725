// The Access page: authentication, users and roles.
import { session, v3 } from "../api.js";
import { END, parseKey, prefixEnd, range } from "../bytes.js";
import {
  action,
  ask,
  card,
  DANGER,
  field,
  fill,
  folder,
  form,
  good,
  h,
  input,
  muted,
  names,
  select,
  table,
} from "../dom.js";
import { firstPages, listPanel, ON_ACCESS_CHANGE, panel } from "../panel.js";
import { roleOf } from "../permissions.js";
import { changedHref, currentView, go } from "../routes.js";
import { checkCard, describe, named } from "./check.js";
import { switchCard } from "./switch.js";

const change = async (path, body) => void (await v3(`auth/${path}`, body));
const heldRoles = async (name) => (await v3("auth/user/get", { name })).roles || [];
const passwordInput = (name, more) => input(name, { type: "password", autocomplete: "new-password", ...more });

/** A form that only root gets, and that is emptied when it has succeeded. */
function rootForm(label, outcome, run, ...fields) {
  const submit = async () => {
    const result = await run();
    element.reset();
    return result;
  };
  const element = form(label, outcome, submit, fields);
  return session.root && element;
}

const removal = (verb, outcome, consequence, run) =>
  session.root && action(verb, outcome, async () => (await ask(verb, consequence)) && run(), DANGER);

function user(name) {
  const [role, password, outcome] = [
    input("role", { required: true }),
    passwordInput("next-password", { required: true }),
    h("div"),
  ];
  const roleRow = (held) => [
    names(named(held)),
    removal("Revoke role", outcome, `This removes the role ${named(held)} from ${named(name)}.`, () =>
      change("user/revoke", { name, role: held }),
    ),
  ];
  const render = (roles) => table(["Role", ""], roles.map(roleRow), "No roles.");
  const changePassword = async () => {
    await change("user/changepw", { name, password: password.value });
    return good("The password is changed.");
  };
  return [
    panel(() => heldRoles(name), render, ON_ACCESS_CHANGE),
    rootForm("Grant role", outcome, () => change("user/grant", { user: name, role: role.value }), field("Role", role)),
    rootForm("Change password", outcome, changePassword, field("New password", password)),
    removal(
      "Delete user",
      outcome,
      `This removes the user ${named(name)} and ends its sessions. Keys are not changed.`,
      () => change("user/delete", { name }),
    ),
    outcome,
  ];
}

function permittedKeys(scope, key) {
  if (scope === "all keys") return range("", END);
  if (!key) throw new Error('Type a prefix or a key, or choose "all keys".');
  return scope === "prefix" ? range(key, prefixEnd(key)) : { key: btoa(key) };
}

function role(name) {
  if (name === "root") return muted("The root role may do everything.");
  const [type, scope, key, outcome] = [
    select("type", ["read", "write", "readwrite"]),
    select("scope", ["prefix", "key", "all keys"]),
    input("role-key"),
    h("div"),
  ];
  const grant = () => {
    const keys = permittedKeys(scope.value, parseKey(key.value));
    return change("role/grant", { name, perm: { permType: type.value.toUpperCase(), ...keys } });
  };
  const permissionRow = (permission) => [
    (permission.permType || "READ").toLowerCase(),
    names(describe(permission)),
    removal(
      "Revoke permission",
      outcome,
      `This removes the permission of ${named(name)} on ${describe(permission)}.`,
      () => change("role/revoke", { role: name, key: permission.key, range_end: permission.range_end }),
    ),
  ];
  const render = ({ permissions }) => table(["Access", "Keys", ""], permissions.map(permissionRow), "No permissions.");
  return [
    panel(() => roleOf(name), render, ON_ACCESS_CHANGE),
    rootForm(
      "Grant permission",
      outcome,
      grant,
      field("Access", type),
      field("On", scope),
      field("Prefix or key", key),
    ),
    removal("Delete role", outcome, `This removes the role ${named(name)} and its permissions from all users.`, () =>
      change("role/delete", { role: name }),
    ),
    outcome,
  ];
}

/** A folder that the URL's parameter `kind` opens, and that sets it when it is opened. */
function linkedFolder(kind, name, content) {
  const element = folder(named(name), () => content(name));
  Object.assign(element.dataset, { kind, name });
  element.open = currentView().parameters[kind] === name;
  element.firstChild.addEventListener("click", (event) => {
    event.preventDefault();
    go(changedHref({ [kind]: element.open ? "" : name }));
  });
  return element;
}

function folders(kind, readNames, content) {
  const read = async (pages) =>
    firstPages(
      (await readNames()).map((name) => ({ name })),
      pages,
    );
  const entry = ({ name }) => linkedFolder(kind, name, content);
  return h("div", { class: "list" }, listPanel(read, entry, `There are no ${kind}s.`, ON_ACCESS_CHANGE));
}

function usersCard() {
  const all = async () => (session.root ? (await v3("auth/user/list")).users || [] : [session.user]);
  const [name, outcome] = [input("new-user", { required: true }), h("div")];
  const password = passwordInput("new-password", { placeholder: "none" });
  const add = async () => {
    const consequence = `${named(name.value)} can then log in only by a client certificate or OpenID Connect.`;
    if (!password.value && !(await ask("Add without a password", consequence))) return;
    const secret = password.value ? { password: password.value } : { options: { no_password: true } };
    await change("user/add", { name: name.value, ...secret });
  };
  return card(
    "Users",
    folders("user", all, user),
    rootForm("Add user", outcome, add, field("Name", name), field("Password", password)) ||
      muted("Only root can see other users."),
    outcome,
  );
}

function rolesCard() {
  const all = async () => (session.root ? (await v3("auth/role/list")).roles || [] : heldRoles(session.user));
  const [name, outcome] = [input("new-role", { required: true }), h("div")];
  const add = () => change("role/add", { name: name.value });
  return card("Roles", folders("role", all, role), rootForm("Add role", outcome, add, field("Name", name)), outcome);
}

export function accessPage(main) {
  const check = checkCard();
  fill(main, switchCard(), check.element, h("div", { class: "columns" }, usersCard(), rolesCard()));
  return (view) => {
    for (const each of main.querySelectorAll("details")) each.open = view[each.dataset.kind] === each.dataset.name;
    check.showView(view);
  };
}
