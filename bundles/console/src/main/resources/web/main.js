// Navigation. A page is a function that fills an element, and stops its work when its signal aborts. It may return a
// function that takes the URL's parameters, now and whenever they change.
import { accessPage } from "./access/page.js";
import { session } from "./api.js";
import { bundlesPage } from "./bundles.js";
import { brief, parseKey } from "./bytes.js";
import { clusterPage } from "./cluster/page.js";
import { button, failure, fill, h, muted, update } from "./dom.js";
import { hasUnsavedEdit, mayDiscardEdit } from "./edits.js";
import { followMember } from "./heartbeat.js";
import { keysPage } from "./keys/page.js";
import { leasesPage } from "./leases/page.js";
import { hasHiddenEdit, isPaused, logInByPassword, logOut, token } from "./login.js";
import { readSession } from "./permissions.js";
import { followReadiness } from "./readiness.js";
import { currentView, href, subject } from "./routes.js";
import { spacePage } from "./space/page.js";

const PAGES = new Map([
  ["cluster", ["Cluster", clusterPage]],
  ["keys", ["Keys", keysPage]],
  ["space", ["Space", spacePage]],
  ["leases", ["Leases", leasesPage]],
  ["access", ["Access", accessPage]],
  ["bundles", ["Bundles", bundlesPage]],
]);
const main = document.querySelector("main");
let knowsSession = false;
let checking = false;
let shown = null;

function route() {
  const { page, parameters } = currentView();
  const name = PAGES.has(page) ? page : "cluster";
  const [title, openPage] = PAGES.get(name);
  const link = ([each, [label]]) => h("a", { href: href(each), "aria-current": each === name && "page" }, label);
  fill(document.querySelector("nav"), [...PAGES].map(link));
  if (!knowsSession || isPaused()) return;
  document.title = `${parameters.key ? `${brief(parseKey(parameters.key))} · ` : ""}${title} · Quoin console`;
  if (!shown || shown.name !== name || isForAnotherSession()) {
    if (shown) shown.controller.abort();
    const controller = new AbortController();
    shown = { name, controller, session: JSON.stringify(session), showView: openPage(main, controller.signal) };
    main.focus({ preventScroll: true });
  }
  Object.assign(shown, { hash: location.hash, subject: subject() });
  if (shown.showView) shown.showView(parameters);
}

/** Whether the user or its permissions have changed, and opening the page again would lose nothing. */
const isForAnotherSession = () =>
  shown.session !== JSON.stringify(session) && !hasUnsavedEdit(main) && !document.querySelector("dialog");

/** Goes back to the view that is shown, until the user agrees to lose its edit. */
async function navigate() {
  if (shown && shown.subject !== subject() && hasUnsavedEdit(main)) {
    const wanted = location.hash;
    history.replaceState(null, "", shown.hash);
    if (await mayDiscardEdit(main)) location.hash = wanted;
  } else {
    route();
  }
}

async function onSession(described) {
  if (checking || isPaused()) return;
  checking = true;
  await readSession(described);
  checking = false;
  knowsSession = true;
  update(
    document.getElementById("user"),
    session.auth ? `${session.user} ` : "Authentication is off",
    session.auth && (token() ? button("Log out", logOut) : button("Log in", logInByPassword)),
  );
  if (!shown || isForAnotherSession()) route();
  else if (shown.hash !== location.hash) navigate();
}

function onFailure(error) {
  if (!shown && !isPaused()) update(main, failure(error), muted("This page opens as soon as the member serves."));
}

addEventListener("hashchange", navigate);
addEventListener("beforeunload", (event) => {
  if (hasUnsavedEdit(main) || hasHiddenEdit()) event.preventDefault();
});
route();
followReadiness();
followMember(onSession, onFailure);
