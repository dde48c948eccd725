// The Access page: users, roles, and what a user may do with a key.
// The check of a key also names the role that permits the access.
import { session, v3 } from "./api.js";
import { brief, END, fromText, parseKey, prefixEnd, range, rangeOf, show } from "./bytes.js";
import {
  action,
  ask,
  bad,
  card,
  DANGER,
  field,
  fill,
  folder,
  form,
  good,
  h,
  input,
  load,
  muted,
  names,
  paged,
  select,
  table,
} from "./dom.js";
import { roleOf, rolesOf } from "./permissions.js";
import { changedHref, currentView, go } from "./routes.js";

const PAGE = 200;
const named = (name) => brief(fromText(name));

function describe(permission) {
  const [from, to] = rangeOf(permission);
  if (to === END && from <= "\0") return "all keys";
  if (to === `${from}\0`) return `the key ${show(from)}`;
  if (to === prefixEnd(from)) return `the prefix ${show(from)}`;
  return `the keys from ${show(from)}${to === END ? " on" : ` to before ${show(to)}`}`;
}

async function check(user, key) {
  const roles = await rolesOf(user);
  const verdict = (verb, excluded) => {
    const reasons = roles.flatMap(({ role, permissions }) =>
      role === "root"
        ? ["role root (everything)"]
        : permissions
            .filter(
              (permission) =>
                (permission.permType || "READ") !== excluded &&
                rangeOf(permission)[0] <= key &&
                key < rangeOf(permission)[1],
            )
            .map((permission) => `role ${named(role)} (${describe(permission)})`),
    );
    return reasons.length
      ? good(`${named(user)} may ${verb} ${brief(key)}, by ${reasons.join(" and ")}.`)
      : bad(`${named(user)} may not ${verb} ${brief(key)}: no role grants it.`);
  };
  return [
    verdict("read", "WRITE"),
    verdict("write", "READ"),
    !session.auth && muted("Authentication is off, so nothing is enforced."),
  ];
}

/** An element that `produce(change, outcome)` fills. `change(path, body)` makes an Auth call and fills it again. */
function panel(produce) {
  const element = h("div");
  const draw = () =>
    load(element, () =>
      produce(async (path, body) => {
        await v3(`auth/${path}`, body);
        await draw();
      }, h("div")),
    );
  draw();
  return element;
}

const removal = (verb, outcome, consequence, run) =>
  session.root && action(verb, outcome, async () => (await ask(verb, consequence)) && run(), DANGER);

function user(name, changeList) {
  return panel(async (change, outcome) => {
    const { roles = [] } = await v3("auth/user/get", { name });
    const [role, password] = [
      input("role", { required: true }),
      input("password", { type: "password", required: true, autocomplete: "new-password" }),
    ];
    const roleRow = (held) => [
      names(named(held)),
      removal("Revoke role", outcome, `This removes the role ${named(held)} from ${named(name)}.`, () =>
        change("user/revoke", { name, role: held }),
      ),
    ];
    return [
      table(["Role", ""], roles.map(roleRow), "No roles."),
      session.root && [
        form("Grant role", outcome, () => change("user/grant", { user: name, role: role.value }), field("Role", role)),
        form(
          "Change password",
          outcome,
          () =>
            v3("auth/user/changepw", { name, password: password.value }).then(() => good("The password is changed.")),
          field("New password", password),
        ),
        removal(
          "Delete user",
          outcome,
          `This removes the user ${named(name)} and ends its sessions. Keys are not changed.`,
          () => changeList("user/delete", { name }),
        ),
      ],
      outcome,
    ];
  });
}

function role(name, changeList) {
  return panel(async (change, outcome) => {
    if (name === "root") return muted("The root role may do everything.");
    const { permissions } = await roleOf(name);
    const [type, scope, key] = [
      select("type", ["read", "write", "readwrite"]),
      select("scope", ["prefix", "key"]),
      input("role-key", { required: true }),
    ];
    const grant = () => {
      const bytes = parseKey(key.value);
      const keys = scope.value === "prefix" ? range(bytes, prefixEnd(bytes)) : { key: btoa(bytes) };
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
    return [
      table(["Access", "Keys", ""], permissions.map(permissionRow), "No permissions."),
      session.root && [
        form(
          "Grant permission",
          outcome,
          grant,
          field("Access", type),
          field("On", scope),
          field("Prefix or key", key),
        ),
        removal(
          "Delete role",
          outcome,
          `This removes the role ${named(name)} and its permissions from all users.`,
          () => changeList("role/delete", { role: name }),
        ),
      ],
      outcome,
    ];
  });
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

const folders = (kind, all, content, empty) =>
  paged(
    (start = 0) => ({
      items: all.slice(start, start + PAGE).map((name) => linkedFolder(kind, name, content)),
      next: start + PAGE < all.length ? start + PAGE : undefined,
    }),
    empty,
  );

export function accessPage(main) {
  const [who, key, verdict] = [
    input("who", { required: true, value: session.user }),
    input("key", { required: true }),
    h("div", { id: "verdict" }),
  ];
  const users = panel(async (change, outcome) => {
    const all = session.root ? (await v3("auth/user/list")).users || [] : [session.user];
    const [name, password] = [
      input("new-user", { required: true }),
      input("new-password", { type: "password", required: true, autocomplete: "new-password" }),
    ];
    return [
      h("div", { class: "list" }, await folders("user", all, (each) => user(each, change), "There are no users.")),
      session.root
        ? form(
            "Add user",
            outcome,
            () => change("user/add", { name: name.value, password: password.value }),
            field("Name", name),
            field("Password", password),
          )
        : muted("Only root can see other users."),
      outcome,
    ];
  });
  const roles = panel(async (change, outcome) => {
    const all = (await (session.root ? v3("auth/role/list") : v3("auth/user/get", { name: session.user }))).roles || [];
    const name = input("new-role", { required: true });
    return [
      h("div", { class: "list" }, await folders("role", all, (each) => role(each, change), "There are no roles.")),
      session.root && form("Add role", outcome, () => change("role/add", { name: name.value }), field("Name", name)),
      outcome,
    ];
  });
  fill(
    main,
    card(
      "May this user read this key?",
      form(
        "Check",
        verdict,
        () => !go(changedHref({ who: who.value, key: key.value })) && check(who.value, parseKey(key.value)),
        field("User", who),
        field("Key", key),
      ),
      verdict,
    ),
    h("div", { class: "columns" }, card("Users", users), card("Roles", roles)),
  );
  return (view) => {
    for (const each of main.querySelectorAll("details")) each.open = view[each.dataset.kind] === each.dataset.name;
    if (!view.who || !view.key) return load(verdict, () => null);
    [who.value, key.value] = [view.who, view.key];
    load(verdict, () => check(view.who, parseKey(view.key)));
  };
}
