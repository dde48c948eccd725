// What a user may do with a key, and which role permits it.
import { session } from "../api.js";
import { brief, END, fromText, parseKey, prefixEnd, rangeOf, show } from "../bytes.js";
import { bad, card, field, fill, form, good, h, input, muted } from "../dom.js";
import { ON_ACCESS_CHANGE, panel } from "../panel.js";
import { rolesOf } from "../permissions.js";
import { changedHref, go } from "../routes.js";

export const named = (name) => brief(fromText(name));

export function describe(permission) {
  const [from, to] = rangeOf(permission);
  if (to === END && from <= "\0") return "all keys";
  if (to === `${from}\0`) return `the key ${show(from)}`;
  if (to === prefixEnd(from)) return `the prefix ${show(from)}`;
  return `the keys from ${show(from)}${to === END ? " on" : ` to before ${show(to)}`}`;
}

function verdicts(user, key, roles) {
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

/** Its view is `who=USER&key=KEY`. */
export function checkCard() {
  const [who, key] = [input("who", { required: true, value: session.user }), input("key", { required: true })];
  const verdict = h("div", { id: "verdict" });
  const submit = () => void go(changedHref({ who: who.value, key: key.value }));
  const showView = (view) => {
    if (!view.who || !view.key) return fill(verdict);
    [who.value, key.value] = [view.who, view.key];
    const render = (roles) => verdicts(view.who, parseKey(view.key), roles);
    fill(
      verdict,
      panel(() => rolesOf(view.who), render, ON_ACCESS_CHANGE),
    );
  };
  const controls = form("Check", h("div"), submit, field("User", who), field("Key", key));
  return { element: card("May this user read this key?", controls, verdict), showView };
}
