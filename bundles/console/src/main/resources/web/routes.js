// The URL of a view is `#page?name=value`. Keys are written as `show` writes them.
// Examples are `#keys?watch=yes&under=/app/` for a live watch, and `#leases?id=694d7a` for a lease.
import { brief, show } from "./bytes.js";
import { h } from "./dom.js";

export function href(page, parameters) {
  const given = Object.entries(parameters || {}).filter(([, value]) => value);
  const query = new URLSearchParams(given).toString().replace(/%2F/g, "/");
  return `#${page}${query && "?"}${query}`;
}

export function currentView() {
  const [, page, query] = /^#?([^?]*)\??(.*)$/.exec(location.hash);
  return { page, parameters: Object.fromEntries(new URLSearchParams(query)) };
}

/** What the current view is about. The live watch and a key's history open and close beside that. */
export function subject() {
  const { page, parameters } = currentView();
  return href(page, { ...parameters, watch: "", under: "", history: "" });
}

/** The URL of the current view with some parameters changed. */
export function changedHref(changes) {
  const { page, parameters } = currentView();
  return href(page, { ...parameters, ...changes });
}

/** Goes to a view. Returns false if it is the current one. */
export function go(target) {
  const before = location.hash;
  location.hash = target;
  return location.hash !== before;
}

/** A view of the Keys page, in which a live watch goes on. */
export function keysHref(parameters) {
  const { watch, under } = currentView().parameters;
  return href("keys", { ...parameters, watch, under });
}

export const keyLink = (key) => h("a", { href: keysHref({ key: show(key) }) }, brief(key));
