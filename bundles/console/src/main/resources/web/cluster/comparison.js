// What each member runs, with the differences marked. Only root may read it.
import { authorized } from "../api.js";
import { card, h, muted, plural, table } from "../dom.js";
import { panel } from "../panel.js";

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

/** The card, and a function that gives the problems which all members but one have last reported. */
export function comparisonCard() {
  let reports = [];
  const read = async () => {
    try {
      const status = await (await authorized("../quoin/cluster")).json();
      reports = status.members;
      return status;
    } catch (error) {
      reports = [];
      throw error;
    }
  };
  const element = card("What the members run", panel(read, comparison, { id: "comparison", every: POLL_MILLIS }));
  const problemsOf = ({ name, problems }) => problems.map((text) => [`${name}:`, `${text}.`]);
  return { element, problems: (except) => reports.filter(({ id }) => id !== except).flatMap(problemsOf) };
}
