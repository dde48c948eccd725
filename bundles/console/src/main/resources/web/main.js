// Navigation. A page is a function that fills an element, and stops its work when its signal aborts. It may return a
// function that takes the URL's parameters, now and whenever they change.
import { accessPage } from "./access.js";
import { logOut, session, sleep } from "./api.js";
import { bundlesPage } from "./bundles.js";
import { brief, parseKey } from "./bytes.js";
import { clusterPage } from "./cluster/page.js";
import { button, failure, fill, h, muted, reload } from "./dom.js";
import { keysPage } from "./keys/page.js";
import { leasesPage } from "./leases/page.js";
import { readSession } from "./permissions.js";
import { followReadiness } from "./readiness.js";
import { currentView, href } from "./routes.js";
import { spacePage } from "./space/page.js";

const PAGES = new Map([
  ["cluster", ["Cluster", clusterPage]],
  ["keys", ["Keys", keysPage]],
  ["space", ["Space", spacePage]],
  ["leases", ["Leases", leasesPage]],
  ["access", ["Access", accessPage]],
  ["bundles", ["Bundles", bundlesPage]],
]);
const FORMER_NAMES = new Map([["parts", "bundles"]]);
const SESSION_POLL_MILLIS = 2000;
const main = document.querySelector("main");
let shownSession = "";
let shown = null;

function closePage() {
  if (shown) shown.controller.abort();
  shown = null;
}

function route() {
  const { page, parameters } = currentView();
  const name = PAGES.has(page) ? page : FORMER_NAMES.get(page) || "cluster";
  const [title, openPage] = PAGES.get(name);
  document.title = `${parameters.key ? `${brief(parseKey(parameters.key))} · ` : ""}${title} · Quoin console`;
  const link = ([each, [label]]) => h("a", { href: href(each), "aria-current": each === name && "page" }, label);
  fill(document.querySelector("nav"), [...PAGES].map(link));
  if (!shownSession) return;
  if (!shown || shown.name !== name) {
    closePage();
    const controller = new AbortController();
    shown = { name, controller, showView: openPage(main, controller.signal) };
    main.focus({ preventScroll: true });
  }
  if (shown.showView) shown.showView(parameters);
}

/** If the user or its permissions have changed, shows that, and opens the page again unless that would lose an edit. */
async function checkSession() {
  await readSession();
  if (shownSession === JSON.stringify(session)) return;
  shownSession = JSON.stringify(session);
  fill(
    document.getElementById("user"),
    session.auth ? `${session.user} ` : "Authentication is off",
    session.auth && sessionStorage.getItem("token") && button("Log out", logOut),
  );
  if (!shown || !document.querySelector("textarea, dialog")) closePage();
  route();
}

/** The page's own calls show why this fails. */
const recheckSession = () => shownSession && checkSession().catch(() => {});

async function start() {
  addEventListener("hashchange", () => {
    const before = shown;
    route();
    if (shown !== before) recheckSession();
  });
  route();
  followReadiness(() => {
    reload(main);
    recheckSession();
  });
  while (!shownSession) {
    await checkSession().catch((error) => {
      fill(main, failure(error), muted("This page opens as soon as the member serves."));
      return sleep(SESSION_POLL_MILLIS);
    });
  }
  for (;;) {
    await sleep(SESSION_POLL_MILLIS);
    // Polling with a token would keep it alive.
    if (!session.auth) await recheckSession();
  }
}

start();
