// The Bundles page: the core services, storage backends, request filters and bundles.
import { own } from "./api.js";
import { action, ask, bad, card, count, fill, good, h, muted, progress, size, table } from "./dom.js";
import { startCommand } from "./failures.js";
import { sleep } from "./http.js";
import { panel } from "./panel.js";
import { partsCard, yours } from "./parts.js";
import { shortName } from "./stopped.js";

const POLL_MILLIS = 2000;

function stepProgress(step) {
  const amount = step.keysTotal
    ? ` (${count(step.keys)} of ${count(step.keysTotal)} keys)`
    : step.bytes
      ? ` (${size(step.bytes)})`
      : "";
  return progress(`${step.operation}: ${step.text}${amount}`, step.keys, step.keysTotal);
}

/** Shows an operation's progress in an element, and returns its result. */
export async function followOperation(step, element, signal) {
  while (step.outcome === "UNDER_WAY" && !signal.aborted) {
    fill(element, stepProgress(step));
    await sleep(500);
    try {
      step = (await own("parts")).step || { ...step, outcome: "FAILED", text: "the member has restarted", advice: "" };
    } catch (error) {
      // The member is away for a moment while it changes its backend.
      if (error.status !== 503) throw error;
    }
  }
  return step.outcome === "DONE"
    ? good(`Done. ${step.operation}: ${step.text}`)
    : bad(`${step.operation}: ${step.text}. ${step.advice}`);
}

const bundleRow = (bundle) => [
  h("div", { class: "names" }, shortName(bundle), !bundle.own && yours()),
  bundle.version + (bundle.updated ? " (updated)" : ""),
  h(
    "div",
    {},
    h("span", { class: bundle.state === "RUNNING" ? "good" : "bad" }, bundle.state.toLowerCase()),
    " ",
    bundle.state === "STOPPED" ? h("code", {}, startCommand(shortName(bundle))) : bundle.reason,
  ),
];

const filterRow = ({ bundle, name, required, state, problem, calls, refusals, nanos }) => [
  h("span", { title: name }, bundle + (required ? " (required)" : "")),
  h("div", {}, h("span", { class: problem ? "bad" : "good" }, state.toLowerCase()), " ", problem),
  count(calls),
  count(refusals),
  `${(nanos / 1e6 / Math.max(1, calls)).toFixed(2)} ms`,
];

export function bundlesPage(main, signal) {
  const outcome = h("div");
  const switchTo = async ({ name, durable }) => {
    const agreed = await ask(
      "Switch backend",
      `This member copies its data to ${name} while it serves, then removes the old copy.`,
      durable
        ? "Other members are not changed."
        : `${name} keeps the data in memory: it must fit there, and is rebuilt at each start.`,
    );
    return agreed && followOperation(await own(`backend?name=${encodeURIComponent(name)}`, "POST"), outcome, signal);
  };
  const backendRow = (backend, writable) => [
    backend.name,
    backend.durable ? "disk" : "memory",
    backend.active
      ? h("strong", {}, `active, ${size(backend.size)}`)
      : action(`Switch to ${backend.name}`, outcome, () => switchTo(backend), { disabled: !writable }),
  ];
  const cards = ({ writable, backends, bundles, filters = [], services = [], step }) => {
    bundles.sort((a, b) => (a.state === "RUNNING") - (b.state === "RUNNING") || a.own - b.own);
    const backendRows = backends.map((backend) => backendRow(backend, writable));
    return [
      partsCard(services, bundles),
      card(
        "Storage backend",
        !writable && muted("Read-only while authentication is off. Use the quoin commands on the member's machine."),
        table(["Name", "Stored in", "State"], backendRows, "No backend is installed."),
        step &&
          (step.outcome === "UNDER_WAY"
            ? stepProgress(step)
            : muted(`Last operation: ${step.operation}: ${step.text}`)),
      ),
      card("Bundles", table(["Name", "Version", "State"], bundles.map(bundleRow), "No bundles.")),
      card(
        "Request filters",
        table(["Bundle", "State", "Calls", "Refusals", "Time per call"], filters.map(filterRow), "No filters."),
      ),
    ];
  };
  const render = (parts) => h("div", { class: "split" }, cards(parts));
  fill(
    main,
    outcome,
    panel(() => own("parts"), render, { every: POLL_MILLIS }),
  );
}
