// The Cluster page: problems first, then members and charts.
import { own, session, sleep } from "../api.js";
import { bad, card, count, failure, fill, good, h, muted, update } from "../dom.js";
import { metrics } from "../metrics.js";
import { remedy, stoppedBundles } from "../stopped.js";
import { archivePanel } from "./archive.js";
import { charts } from "./charts.js";
import { followComparison } from "./comparison.js";
import { describeMembers, memberTable } from "./members.js";
import { addMemberForm, memberControls } from "./membership.js";
import { problems } from "./problems.js";

const POLL_MILLIS = 2000;
// Each look at the bundles is a line in the audit log.
const BUNDLES_POLL_MILLIS = 30000;

const isReady = () => document.getElementById("unready").hidden;

/** Returns a function that gives the stopped bundles, and looks again when they are old or readiness has changed. */
function recentlyStopped() {
  let last = { time: 0 };
  return () => {
    if (Date.now() - last.time > BUNDLES_POLL_MILLIS || last.ready !== isReady())
      last = { time: Date.now(), ready: isReady(), names: stoppedBundles() };
    return last.names;
  };
}

function verdict(all, samples, stopped) {
  const found = all.map(([what, advice]) => bad(h("strong", {}, what), " ", advice));
  const ready = isReady();
  return [
    found,
    !found.length && ready && good(h("strong", {}, "Healthy."), " The cluster has a leader and no alarms."),
    !samples.length &&
      remedy("metrics", "The bundle metrics does not run, so the charts stand still and some problems go unseen."),
    ready && stopped.filter((name) => name !== "metrics").map((name) => remedy(name)),
  ];
}

export function clusterPage(main, signal) {
  const health = h("div", { id: "health" });
  const list = h("div", { id: "members" }, muted("Loading…"));
  const [outcome, plots, archive] = [
    h("div", { id: "outcome" }),
    h("div", { class: "charts" }),
    h("div", { id: "archive" }),
  ];
  let members = [];
  const latest = () => members;
  const memberCard = card("Members", list, session.root && addMemberForm(latest, outcome), outcome);
  const compared = h("div", { id: "comparison" });
  fill(main, health, memberCard, plots, compared, archive);
  const differences = session.root ? followComparison(compared, signal) : () => [];
  const plot = charts(plots, signal);
  const stoppedNow = recentlyStopped();
  const refresh = async () => {
    const [listed, status, samples, stopped] = await Promise.all([
      own("members"),
      own("status"),
      metrics(),
      stoppedNow(),
      own("history").then(plot),
    ]);
    members = describeMembers(listed, status, samples);
    update(health, verdict([...problems(members, status, samples), ...differences()], samples, stopped));
    update(
      list,
      memberTable(members, (member) => session.root && memberControls(member, latest, outcome)),
      muted(`Revision ${count(status.revision)} · term ${count(status.term)}`),
    );
    update(archive, archivePanel(members));
  };
  const showFailure = (error) => {
    update(health, failure(error));
    if (!members.length) update(list, muted("Unknown while this member does not serve."));
  };
  const poll = async () => {
    while (!signal.aborted) {
      await refresh().catch(showFailure);
      await sleep(POLL_MILLIS);
    }
  };
  poll();
}
