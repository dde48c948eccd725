// The Space page: usage by prefix, and maintenance.
import { metrics, own, readableRanges, session, sleep, stream, total, v3 } from "./api.js";
import { decode, hexId, parseKey, range, show, toArray } from "./bytes.js";
import {
  action,
  ask,
  button,
  card,
  count,
  DANGER,
  failure,
  field,
  fill,
  form,
  good,
  h,
  input,
  LINK,
  load,
  muted,
  plural,
  progress,
  row,
  size,
  table,
} from "./dom.js";
import { follow } from "./parts.js";

const PAGE_BYTES = 2 << 20;
const PAGE_KEYS_MAX = 10000;
const GROUPS_MAX = 5000;
const SEGMENTS_MAX = 50;
const ROWS_MAX = 40;

/** The prefix one level below `parent` that holds a key; `parent` itself for a key directly in it. */
const groupOf = (key, parent) => key.slice(0, key.indexOf("/", Math.max(parent.length, 1)) + 1) || parent;

/** Adds a key to a group of a map. Groups beyond the limit are counted together under null. */
function add(groups, name, bytes, limit) {
  const key = groups.has(name) || groups.size < limit ? name : null;
  if (!groups.has(key)) groups.set(key, { name: key, bytes: 0, keys: 0, inner: new Map() });
  const group = groups.get(key);
  group.bytes += bytes;
  group.keys++;
  return group;
}

/** Reads the keys and values of a prefix in pages, and reports the sums after each. */
async function scan(prefix, signal, report) {
  const groups = new Map();
  let keys = 0;
  let limit = 16;
  for (const [from, to] of readableRanges(prefix)) {
    for (let cursor = from, more = true; more;) {
      let page;
      try {
        page = await v3("kv/range", { ...range(cursor, to), limit, serializable: true }, { signal });
      } catch (error) {
        if (error.status !== 429 || limit === 1) throw error;
        limit = Math.ceil(limit / 8);
        continue;
      }
      const all = keys + Number(page.count || 0);
      let pageBytes = 1;
      for (const kv of page.kvs || []) {
        const key = decode(kv.key);
        const bytes = key.length + decode(kv.value).length;
        const name = groupOf(key, prefix);
        add(add(groups, name, bytes, GROUPS_MAX).inner, groupOf(key, name), bytes, SEGMENTS_MAX);
        pageBytes += bytes;
        cursor = `${key}\0`;
        keys++;
      }
      more = page.more;
      limit = Math.min(PAGE_KEYS_MAX, limit * 4, Math.ceil((limit * PAGE_BYTES) / pageBytes));
      report(groups, keys, all);
    }
  }
  return keys;
}

function picture(groups, prefix, descend) {
  const largestFirst = (map) => [...map.values()].sort((a, b) => b.bytes - a.bytes);
  const sorted = largestFirst(groups);
  const rows = sorted.slice(0, ROWS_MAX).map((group) => {
    const bar = h(
      "div",
      { class: "bar" },
      largestFirst(group.inner).map((part) => {
        const segment = h("span", { title: `${part.name === null ? "others" : show(part.name)}: ${size(part.bytes)}` });
        segment.style.flex = `${part.bytes} 1 0`;
        return segment;
      }),
    );
    bar.style.width = `${(100 * group.bytes) / sorted[0].bytes}%`;
    const name =
      group.name === null
        ? "(other prefixes)"
        : group.name === prefix
          ? "(keys at this level)"
          : button(show(group.name), () => descend(group.name), LINK);
    return [name, bar, size(group.bytes), count(group.keys)];
  });
  return [
    table(["Prefix", "Share", "Size", "Keys"], rows, "No keys with this prefix."),
    sorted.length > ROWS_MAX && muted(`The largest ${ROWS_MAX} of ${count(sorted.length)} prefixes are shown.`),
  ];
}

function usage(signal) {
  const prefix = input("prefix");
  const [state, bars] = [
    h("div", {}, muted("Measuring reads every current key and value below the prefix.")),
    h("div", { id: "usage" }),
  ];
  let running = new AbortController();
  signal.addEventListener("abort", () => running.abort());
  const measure = async (bytes) => {
    running.abort();
    const mine = (running = new AbortController());
    prefix.value = show(bytes);
    const counter = h("div", {}, progress("Reading keys…"));
    fill(bars);
    fill(
      state,
      counter,
      button("Stop", () => mine.abort()),
    );
    const result = await scan(bytes, mine.signal, (groups, keys, all) => {
      fill(counter, progress(`Read ${count(keys)} of ${count(all)} keys`, keys, all));
      fill(bars, picture(groups, bytes, measure));
    }).then(
      (keys) =>
        muted(
          `Measured ${plural(keys, "key")}, without their history. Each segment of a bar is a prefix one level down.`,
        ),
      (error) => failure(error) || muted("Stopped. The figures are incomplete."),
    );
    if (running === mine) fill(state, result);
  };
  return card(
    "Usage by prefix",
    form("Measure", h("div"), () => void measure(parseKey(prefix.value)), field("Prefix", prefix)),
    state,
    bars,
  );
}

async function compact(outcome) {
  const { revision } = (await v3("maintenance/status")).header;
  if (
    !(await ask(
      "Compact history",
      `This removes, on all members, every overwritten or deleted version up to revision ${revision}.`,
      "Current values stay. Reads and watches at earlier revisions will fail. This cannot be undone.",
    ))
  )
    return "";
  const began = Date.now();
  const counter = async () => total(await metrics(), "etcd_debugging_mvcc_db_compaction_keys_total");
  const before = await counter();
  const compaction = v3("kv/compaction", { revision, physical: true }, { signal: null }).then(() => true);
  let removed = 0;
  for (let done = false; !done; removed = (await counter()) - before) {
    const seconds = Math.round((Date.now() - began) / 1000);
    fill(
      outcome,
      progress(`Compacting to revision ${revision}: ${plural(removed, "version")} removed in ${seconds} s`),
    );
    done = await Promise.race([compaction, sleep(1000)]);
  }
  return good(
    `Compacted to revision ${revision}, and removed ${plural(removed, "version")}. Defragment to return the space to the disk.`,
  );
}

async function defragment(outcome, signal) {
  const agreed = await ask(
    "Defragment member",
    "This rewrites this member's database while it serves. It removes only free space, and needs disk space for a copy.",
  );
  return agreed && follow(await own("defragment", "POST"), outcome, signal);
}

async function snapshot(outcome, signal) {
  const parts = [];
  let received = 0;
  let remaining = 1;
  fill(outcome, progress("Preparing the snapshot…"));
  for await (const message of stream("maintenance/snapshot", {}, signal)) {
    const part = new Blob([toArray(decode(message.blob))]);
    parts.push(part);
    received += part.size;
    remaining = Number(message.remaining_bytes || 0);
    fill(
      outcome,
      progress(`Received ${size(received)} of ${size(received + remaining)}`, received, received + remaining),
    );
  }
  // A whole snapshot is pages of the database, followed by their SHA-256.
  if (remaining || received % 512 !== 32) throw new Error("The snapshot is incomplete and was not saved. Try again.");
  const href = URL.createObjectURL(new Blob(parts));
  signal.addEventListener("abort", () => setTimeout(() => URL.revokeObjectURL(href), 60000));
  const link = h("a", { href, download: "snapshot.db" }, "snapshot.db");
  link.click();
  return good("Downloaded ", link, ` (${size(received)}).`);
}

async function disarm() {
  const { alarms = [] } = await v3("maintenance/alarm", { action: "GET" });
  if (!alarms.length) return good("There are no alarms.");
  const names = alarms.map(({ alarm, memberID }) => `${alarm} on ${hexId(memberID)}`).join(", ");
  if (!(await ask("Disarm", `This removes the alarms ${names}. Fix their cause first.`))) return "";
  for (const alarm of alarms) await v3("maintenance/alarm", { ...alarm, action: "DEACTIVATE" });
  return good("The alarms are disarmed.");
}

export function space(main, signal) {
  const [figures, outcome] = [h("div"), h("div")];
  const draw = () =>
    load(figures, async () => {
      const [status, samples] = await Promise.all([v3("maintenance/status"), metrics()]);
      const [bytes, quota] = [Number(status.dbSize), total(samples, "etcd_server_quota_backend_bytes")];
      const text = `${size(bytes)} on disk, ${size(Number(status.dbSizeInUse || 0))} in use`;
      return quota > 0 ? progress(`${text}, quota ${size(quota)}`, bytes, quota) : muted(text);
    });
  const task = (label, run, more) =>
    action(label, outcome, () => run(outcome, signal).finally(draw), { disabled: !session.root, ...more });
  fill(
    main,
    card(
      "Database of this member",
      figures,
      row(
        task("Compact", compact, DANGER),
        task("Defragment", defragment),
        task("Download snapshot", snapshot),
        task("Disarm alarms", disarm),
      ),
      !session.root && muted("Maintenance needs the root role."),
      outcome,
    ),
    usage(signal),
  );
  draw();
}
