// The Leases page.
import { sleep, v3 } from "./api.js";
import { decode, hexId } from "./bytes.js";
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
  plural,
  row,
  table,
  update,
} from "./dom.js";
import { mayWrite } from "./permissions.js";
import { changedHref, go, keyLink, within } from "./routes.js";

const PAGE = 50;
const CALLS_AT_ONCE = 3;
const REFRESH_SECONDS = 5;
const KEYS_IN_ROW = 2;
const KEYS_IN_DETAIL = 200;

const decimalId = (hex) => (hex.startsWith("-") ? -BigInt(`0x${hex.slice(1)}`) : BigInt(`0x${hex}`)).toString();
const timeLeft = (lease) => duration(Math.max(0, Math.round((lease.expires - Date.now()) / 1000)));

async function readLease(ID) {
  const { TTL = 0, grantedTTL = 0, keys = [] } = await v3("lease/timetolive", { ID, keys: true });
  const first = keys.slice(0, KEYS_IN_DETAIL).map(decode).sort();
  return { ID, gone: TTL < 0, expires: Date.now() + 1000 * TTL, granted: Number(grantedTTL), size: keys.length, first };
}

function keyList(lease, limit) {
  const links = lease.first.slice(0, limit).map((key) => h("div", {}, keyLink(key)));
  return h("div", { class: "names" }, links, lease.size > limit && `and ${count(lease.size - limit)} more`);
}

async function readPage(page) {
  const ids = ((await v3("lease/leases")).leases || []).map(({ ID }) => ID).sort();
  const wanted = ids.slice((page - 1) * PAGE, page * PAGE);
  const leases = [];
  while (wanted.length) leases.push(...(await Promise.all(wanted.splice(0, CALLS_AT_ONCE).map(readLease))));
  return { leases: leases.filter((lease) => !lease.gone), all: ids.length };
}

function leaseTable({ leases, all }, page) {
  const leaseRow = (lease) => [
    h("a", { href: changedHref({ id: hexId(lease.ID) }) }, hexId(lease.ID)),
    timeLeft(lease),
    duration(lease.granted),
    count(lease.size),
    keyList(lease, KEYS_IN_ROW),
  ];
  const turn = (label, to) => h("a", { href: changedHref({ page: to }) }, label);
  const headings = ["ID", "Time left", "TTL", "Keys", "Attached to"];
  return [
    table(headings, leases.map(leaseRow), all ? "No leases on this page." : "There are no leases."),
    all > 0 &&
      row(
        page > 1 && turn("Previous", page - 1),
        h("span", { class: "muted" }, plural(all, "lease")),
        page * PAGE < all && turn("Next", page + 1),
      ),
  ];
}

/** Counts down each second, and reads the leases again every few. */
async function followLeases(list, page, signal) {
  while (!signal.aborted) {
    const found = await readPage(page).catch((error) => ({ error }));
    for (let second = 0; second < REFRESH_SECONDS && !signal.aborted; second++) {
      update(list, found.error ? failure(found.error) : leaseTable(found, page));
      await sleep(1000);
    }
  }
}

async function leaseDetail(id, onRevoked) {
  if (!/^-?[0-9a-f]{1,16}$/i.test(id)) throw new Error("A lease ID has up to 16 hexadecimal digits.");
  const lease = await readLease(decimalId(id));
  if (lease.gone) return card(`Lease ${id}`, muted("This lease has expired or does not exist."));
  const outcome = h("div");
  const revoke = async () => {
    const now = await readLease(lease.ID);
    const consequence = `This removes the lease ${id} and deletes its ${plural(now.size, "key")}.`;
    if (!(await ask("Revoke lease", consequence, keyList(now, 10)))) return;
    await v3("lease/revoke", { ID: lease.ID });
    onRevoked();
  };
  return card(
    `Lease ${id}`,
    muted(`${timeLeft(lease)} left of ${duration(lease.granted)} · ${plural(lease.size, "key")}`),
    keyList(lease, KEYS_IN_DETAIL),
    lease.first.every((key) => mayWrite(key)) && row(action("Revoke", outcome, revoke, DANGER)),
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
