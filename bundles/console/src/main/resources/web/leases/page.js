// The Leases page.
import { v3 } from "../api.js";
import { hexId } from "../bytes.js";
import {
  action,
  ask,
  card,
  count,
  DANGER,
  duration,
  field,
  fill,
  form,
  good,
  h,
  input,
  muted,
  names,
  plural,
  row,
  table,
} from "../dom.js";
import { panel } from "../panel.js";
import { mayWrite } from "../permissions.js";
import { changedHref, go, keyLink } from "../routes.js";
import { decimalId, KEYS_KEPT, listLeases, readLease } from "./reading.js";

const PAGE = 50;
const CALLS_AT_ONCE = 3;
const LIST_MILLIS = 5000;
const DETAIL_MILLIS = 2000;
const KEYS_IN_ROW = 2;

const timeUntil = (expires) => duration(Math.max(0, Math.round((expires - Date.now()) / 1000)));
const timeLeft = (lease) => h("span", { "data-expires": lease.expires }, timeUntil(lease.expires));

function countDown(parent) {
  for (const each of parent.querySelectorAll("[data-expires]")) each.textContent = timeUntil(each.dataset.expires);
}

function keyList(lease, limit) {
  if (lease.restricted) return h("span", { class: "muted" }, "Has keys that you may not read");
  const links = lease.first.slice(0, limit).map((key) => h("div", {}, keyLink(key)));
  return names(links, lease.size > limit && `and ${count(lease.size - limit)} more`);
}

function leaseRow(lease) {
  const { ID } = lease;
  const link = h("a", { href: changedHref({ id: hexId(ID) }) }, hexId(ID));
  if (lease.error) return [link, "–", "–", "–", names(`Unknown: ${lease.error}`)];
  const keys = lease.restricted ? "–" : count(lease.size);
  return [link, timeLeft(lease), duration(lease.granted), keys, keyList(lease, KEYS_IN_ROW)];
}

function leaseTable({ all, partial, searched, leases }, page) {
  const turn = (label, to) => h("a", { href: changedHref({ page: to }) }, label);
  const rows = leases.filter((lease) => !lease.gone).map(leaseRow);
  const empty = all ? "No leases on this page." : partial ? "None of them has a lease." : "There are no leases.";
  const keys = searched ? `the first ${plural(searched, "key")}` : "the keys";
  return [
    partial && muted(`You may not list all leases. These are the leases of ${keys} that you may read.`),
    table(["ID", "Time left", "TTL", "Keys", "Attached to"], rows, empty),
    all > 0 &&
      row(
        page > 1 && turn("Previous", page - 1),
        h("span", { class: "muted" }, plural(all, "lease")),
        page * PAGE < all && turn("Next", page + 1),
      ),
  ];
}

function leaseList(page, signal) {
  // What the member has refused once is not asked again.
  let [partial, restricted] = [false, new Set()];
  const readOne = (ID) => readLease(ID, restricted.has(ID)).catch((error) => ({ ID, error: error.message }));
  const read = async () => {
    const { ids, ...listed } = await listLeases(partial, signal);
    const leases = [];
    for (const wanted = ids.slice((page - 1) * PAGE, page * PAGE); wanted.length && !signal.aborted;) {
      leases.push(...(await Promise.all(wanted.splice(0, CALLS_AT_ONCE).map(readOne))));
    }
    partial = listed.partial;
    restricted = new Set(leases.filter((lease) => lease.restricted).map((lease) => lease.ID));
    return { ...listed, all: ids.length, leases };
  };
  return panel(read, (listed) => leaseTable(listed, page), { every: LIST_MILLIS });
}

function leaseDetail(id) {
  const outcome = h("div");
  let restricted = false;
  const read = async () => {
    const lease = await readLease(decimalId(id), restricted);
    restricted = lease.restricted;
    return lease;
  };
  const revoke = async () => {
    const now = await read();
    const consequence = `This removes the lease ${id} and deletes its ${now.restricted ? "keys" : plural(now.size, "key")}.`;
    if (!(await ask("Revoke lease", consequence, keyList(now, 10)))) return;
    await v3("lease/revoke", { ID: now.ID });
    return good("The lease is revoked.");
  };
  const render = (lease) =>
    lease.gone
      ? muted("This lease has expired or does not exist.")
      : [
          muted(
            timeLeft(lease),
            ` left of ${duration(lease.granted)}`,
            !lease.restricted && ` · ${plural(lease.size, "key")}`,
          ),
          keyList(lease, KEYS_KEPT),
          !lease.restricted &&
            lease.first.every((key) => mayWrite(key)) &&
            row(action("Revoke", outcome, revoke, DANGER)),
        ];
  return card(`Lease ${id}`, panel(read, render, { every: DETAIL_MILLIS }), outcome);
}

export function leasesPage(main, signal) {
  const [list, detail] = [h("div", { id: "leases" }), h("div", { id: "detail", tabindex: -1 })];
  const id = input("lease", { required: true });
  const finder = form(
    "Open",
    h("div"),
    () => void go(changedHref({ id: id.value.trim() })),
    field("Lease ID, in hex", id),
  );
  fill(main, detail, card("Leases", finder, list));
  const countdown = setInterval(() => countDown(main), 1000);
  signal.addEventListener("abort", () => clearInterval(countdown));
  return (view) => {
    fill(list, leaseList(Math.max(1, parseInt(view.page) || 1), signal));
    fill(detail, view.id && leaseDetail(view.id));
    if (view.id) detail.focus();
  };
}
