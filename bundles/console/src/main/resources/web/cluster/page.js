// The Cluster page: problems first, then members and charts.
import { own, session } from "../api.js";
import { bad, card, count, fill, good, h, muted } from "../dom.js";
import { metrics } from "../metrics.js";
import { panel, shared } from "../panel.js";
import { isReady } from "../readiness.js";
import { remedy, stoppedBundles } from "../stopped.js";
import { archiveCard } from "./archive.js";
import { chartsPanel } from "./charts.js";
import { comparisonCard } from "./comparison.js";
import { startCommands } from "./joining.js";
import { describeMembers, memberTable } from "./members.js";
import { addMemberForm, memberControls } from "./membership.js";
import { problems } from "./problems.js";

const POLL_MILLIS = 2000;

async function readCluster(reported) {
  const [listed, status, known, samples, stopped] = await Promise.all([
    own("members"),
    own("status"),
    own("problems"),
    metrics(),
    stoppedBundles(),
  ]);
  const members = describeMembers(listed, status, samples);
  return {
    members,
    status,
    stopped,
    found: [...problems(members, status, samples, known), ...reported(status.id)],
    flags: session.root && members.some((member) => !member.name) && (await own("flags")),
    hasMetrics: samples.length > 0,
    ready: isReady(),
  };
}

function verdict({ found, stopped, hasMetrics, ready }) {
  return [
    found.map(([what, advice]) => bad(h("strong", {}, what), " ", advice)),
    !found.length && ready && good(h("strong", {}, "Healthy."), " The cluster has a leader and no alarms."),
    !hasMetrics &&
      remedy("metrics", "The bundle metrics does not run, so the charts stand still and some problems go unseen."),
    ready && stopped.filter((name) => name !== "metrics").map((name) => remedy(name)),
  ];
}

export function clusterPage(main, signal) {
  const outcome = h("div", { id: "outcome" });
  const compared = session.root && comparisonCard();
  const read = shared(() => readCluster(compared ? compared.problems : () => []));
  const part = (id, render) => panel(read, render, { id, every: POLL_MILLIS });
  let shown = [];
  const latest = () => shown;
  const memberList = ({ members, status, flags }) => {
    shown = members;
    return [
      memberTable(members, (member) => session.root && memberControls(member, latest, outcome)),
      muted(`Revision ${count(status.revision)} · term ${count(status.term)}`),
      flags && startCommands(members, flags),
    ];
  };
  fill(
    main,
    part("health", verdict),
    card("Members", part("members", memberList), session.root && addMemberForm(latest, outcome), outcome),
    chartsPanel(signal),
    compared && compared.element,
    part("archive", ({ members }) => archiveCard(members)),
  );
}
