// What each member runs, with the differences marked. Only root may read it.
import { authorized, sleep } from "../api.js";
import { card, h, muted, plural, table, update } from "../dom.js";

// Each request is a line in the audit log.
const POLL_MILLIS = 15000;

function cell(value, differs) {
  if (value === null) return h("span", { class: "muted" }, "not reported");
  return h(differs ? "strong" : "span", {}, value || "absent");
}

/** A request filter is reported as "bundle (class)". The class is left to the tooltip. */
const withoutClass = (name) => name.replace(/ \(.*\)$/, "");

const comparedRow = ({ section, name, values, differs }) => [
  h(
    "div",
    {},
    h("div", { title: name }, withoutClass(name)),
    h("small", { class: differs ? "bad" : "muted" }, section, differs && " · differs"),
  ),
  ...values.map((value) => cell(value, differs)),
];

function comparison({ members, rows }) {
  const differences = rows.filter((row) => row.differs).length;
  return [
    h("p", {}, differences ? `${plural(differences, "difference")}.` : "No differences in what the members report."),
    table(["", ...members.map((member) => member.name)], rows.map(comparedRow), "No member has reported."),
    members.map(({ name, error, notes }) => [error, ...notes].map((text) => text && muted(`${name}: ${text}.`))),
  ];
}

/** Keeps the comparison in an element. Returns a function that gives its latest problems. */
export function followComparison(element, signal) {
  let found = [];
  const show = (content) => update(element, card("What the members run", content));
  const poll = async () => {
    show(muted("Asking the members…"));
    while (!signal.aborted) {
      try {
        const status = await (await authorized("../quoin/cluster")).json();
        found = status.members.flatMap(({ name, problems }) => problems.map((text) => [`${name}:`, `${text}.`]));
        show(comparison(status));
      } catch (error) {
        found = [];
        show(muted(`Unknown: ${error.message}`));
      }
      await sleep(POLL_MILLIS);
    }
  };
  poll();
  return () => found;
}
