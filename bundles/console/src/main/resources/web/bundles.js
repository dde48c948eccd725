// The Bundles page: storage backends and bundles.
import { own, sleep } from "./api.js";
import { action, ask, bad, card, count, fill, good, h, load, muted, progress, size, table } from "./dom.js";

/** Shows an operation's progress in an element, and returns its result. */
export async function followOperation(step, element, signal) {
  while (step.outcome === "UNDER_WAY" && !signal.aborted) {
    const amount = step.keysTotal
      ? ` (${count(step.keys)} of ${count(step.keysTotal)} keys)`
      : step.bytes
        ? ` (${size(step.bytes)})`
        : "";
    fill(element, progress(`${step.operation}: ${step.text}${amount}`, step.keys, step.keysTotal));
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

export function bundlesPage(main, signal) {
  const [content, outcome] = [h("div", { class: "split" }), h("div")];
  const finish = async (step) => {
    const result = await followOperation(step, outcome, signal);
    if (!signal.aborted) await draw();
    return result;
  };
  const switchTo = async ({ name, durable }) => {
    const agreed = await ask(
      "Switch backend",
      `This member copies its data to ${name} while it serves, then removes the old copy.`,
      durable
        ? "Other members are not changed."
        : `${name} keeps the data in memory: it must fit there, and is rebuilt at each start.`,
    );
    return agreed && finish(await own(`backend?name=${encodeURIComponent(name)}`, "POST"));
  };
  const draw = (resume) =>
    load(content, async () => {
      const { writable, backends, bundles, step } = await own("parts");
      if (resume && step && step.outcome === "UNDER_WAY")
        finish(step)
          .catch((error) => bad(error.message))
          .then((result) => fill(outcome, result));
      const backendRow = (backend) => [
        backend.name,
        backend.durable ? "disk" : "memory",
        backend.active
          ? h("strong", {}, `active, ${size(backend.size)}`)
          : action(`Switch to ${backend.name}`, outcome, () => switchTo(backend), { disabled: !writable }),
      ];
      const bundleRow = (bundle) => [
        bundle.name.replace(/^dev\.quoin\./, ""),
        bundle.version + (bundle.updated ? " (updated)" : ""),
        [
          h("span", { class: bundle.state === "RUNNING" ? "good" : "bad" }, bundle.state.toLowerCase()),
          " ",
          bundle.reason,
        ],
      ];
      bundles.sort((a, b) => (a.state === "RUNNING") - (b.state === "RUNNING"));
      return [
        card(
          "Storage backend",
          !writable && muted("Read-only while authentication is off. Use bin/quoin on the member's machine."),
          table(["Name", "Stored in", "State"], backends.map(backendRow), "No backend is installed."),
        ),
        card("Bundles", table(["Name", "Version", "State"], bundles.map(bundleRow), "No bundles.", "stack")),
      ];
    });
  fill(main, outcome, content);
  draw(true);
}
