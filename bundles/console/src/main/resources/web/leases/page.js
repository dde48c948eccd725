// The Leases page.
import { sleep, v3 } from "../api.js";
import { hexId } from "../bytes.js";
import {
  action,
  ask,
  card,
  count,
  DANGER,
  duration,
  failure,
  field,
  fill,
  form,
  good,
  h,
  input,
  load,
  muted,
  names,
  plural,
  row,
  table,
  update,
} from "../dom.js";
import { mayWrite } from "../permissions.js";
import { changedHref, go, keyLink, within } from "../routes.js";
import { decimalId, KEYS_KEPT, listLeases, readLease } from "./reading.js";

const PAGE = 50;
const CALLS_AT_ONCE = 3;
const REFRESH_MILLIS = 5000;
const KEYS_IN_ROW = 2;

const timeLeft = (lease) => duration(Math.max(0, Math.round((lease.expires - Date.now()) / 1000)));

function keyList(lease, limit) {
  if (lease.restricted) return h("span", { class: "muted" }, "Has keys that you may not read");
  const links = lease.first.slice(0, limit).map((key) => h("div", {}, keyLink(key)));
  return names(links, lease.size > limit && `and ${count(lease.size - limit)} more`);
}

function leaseRow([ID, lease]) {
  const link = h("a", { href: changedHref({ id: hexId(ID) }) }, hexId(ID));
  if (!lease || lease.error) return [link, "–", "–", "–", lease ? names(`Unknown: ${lease.error.message}`) : "…"];
  const keys = lease.restricted ? "–" : count(lease.size);
  return [link, timeLeft(lease), duration(lease.granted), keys, keyList(lease, KEYS_IN_ROW)];
}

function leaseTable({ ids, partial, searched }, leases, page) {
  const turn = (label, to) => h("a", { href: changedHref({ page: to }) }, label);
  const rows = [...leases].filter(([, lease]) => !lease || !lease.gone).map(leaseRow);
  const empty = ids.length ? "No leases on this page." : partial ? "None of them has a lease." : "There are no leases.";
  const keys = searched ? `the first ${plural(searched, "key")}` : "the keys";
  return [
    partial && muted(`You may not list all leases. These are the leases of ${keys} that you may read.`),
    table(["ID", "Time left", "TTL", "Keys", "Attached to"], rows, empty),
    ids.length > 0 &&
      row(
        page > 1 && turn("Previous", page - 1),
        h("span", { class: "muted" }, plural(ids.length, "lease")),
        page * PAGE < ids.length && turn("Next", page + 1),
      ),
  ];
}

/** Counts down each second. Reads the leases again every few, in at most a fifth of the time. */
async function followLeases(list, page, signal) {
  let [listed, leases, failed] = [null, new Map(), null];
  const draw = () =>
    signal.aborted ||
    update(list, failed ? failure(failed) : listed ? leaseTable(listed, leases, page) : muted("Loading…"));
  const readOne = async ([ID, known]) =>
    leases.set(ID, await readLease(ID, Boolean(known && known.restricted)).catch((error) => ({ error })));
  const readAll = async () => {
    listed = await listLeases(listed && listed.partial, signal);
    failed = null;
    leases = new Map(listed.ids.slice((page - 1) * PAGE, page * PAGE).map((ID) => [ID, leases.get(ID)]));
    for (const wanted = [...leases]; wanted.length && !signal.aborted;) {
      await Promise.all(wanted.splice(0, CALLS_AT_ONCE).map(readOne));
    }
  };
  const countdown = setInterval(draw, 1000);
  signal.addEventListener("abort", () => clearInterval(countdown));
  while (!signal.aborted) {
    const began = Date.now();
    await readAll().catch((error) => (failed = error));
    draw();
    await sleep(Math.max(REFRESH_MILLIS, failed ? 0 : 4 * (Date.now() - began)));
  }
}

async function leaseDetail(id, onRevoked) {
  const lease = await readLease(decimalId(id));
  if (lease.gone) return card(`Lease ${id}`, muted("This lease has expired or does not exist."));
  const outcome = h("div");
  const revoke = async () => {
    const now = await readLease(lease.ID);
    const consequence = `This removes the lease ${id} and deletes its ${now.restricted ? "keys" : plural(now.size, "key")}.`;
    if (!(await ask("Revoke lease", consequence, keyList(now, 10)))) return;
    await v3("lease/revoke", { ID: lease.ID });
    onRevoked();
  };
  return card(
    `Lease ${id}`,
    muted(
      `${timeLeft(lease)} left of ${duration(lease.granted)}`,
      !lease.restricted && ` · ${plural(lease.size, "key")}`,
    ),
    keyList(lease, KEYS_KEPT),
    !lease.restricted && lease.first.every((key) => mayWrite(key)) && row(action("Revoke", outcome, revoke, DANGER)),
    outcome,
  );
}

export function leasesPage(main, signal) {
  const [list, detail] = [h("div", { id: "leases" }, muted("Loading…")), h("div", { id: "detail", tabindex: -1 })];
  const id = input("lease", { required: true });
  const finder = form(
    "Open",
    h("div"),
    () => void go(changedHref({ id: id.value.trim() })),
    field("Lease ID, in hex", id),
  );
  fill(main, detail, card("Leases", finder, list));
  let following = within(signal);
  return (view) => {
    const refresh = () => {
      following.abort();
      following = within(signal);
      followLeases(list, Math.max(1, parseInt(view.page) || 1), following.signal);
    };
    const onRevoked = () => {
      fill(detail, good("The lease is revoked."));
      refresh();
    };
    refresh();
    load(detail, () => view.id && leaseDetail(view.id, onRevoked));
    if (view.id) detail.focus();
  };
}
