// Navigation. A page is a function that fills an element, and stops its work when its signal aborts. It may return a
// function that takes the URL's parameters, now and whenever they change.
import { accessPage } from "./access.js";
import { logOut, session, sleep } from "./api.js";
import { bundlesPage } from "./bundles.js";
import { clusterPage } from "./cluster/page.js";
import { button, failure, fill, h, muted } from "./dom.js";
import { keysPage } from "./keys/page.js";
import { leasesPage } from "./leases.js";
import { openSession } from "./permissions.js";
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
const main = document.querySelector("main");
let sessionOpen = false;
let shown = null;

function closePage() {
  if (shown) shown.controller.abort();
  shown = null;
}

function route() {
  const { page, parameters } = currentView();
  const name = PAGES.has(page) ? page : FORMER_NAMES.get(page) || "cluster";
  const [title, openPage] = PAGES.get(name);
  document.title = `${parameters.key ? `${parameters.key} · ` : ""}${title} · Quoin console`;
  const link = ([each, [label]]) => h("a", { href: href(each), "aria-current": each === name && "page" }, label);
  fill(document.querySelector("nav"), [...PAGES].map(link));
  if (!sessionOpen) return;
  if (!shown || shown.name !== name) {
    closePage();
    const controller = new AbortController();
    shown = { name, controller, showView: openPage(main, controller.signal) };
    main.focus({ preventScroll: true });
  }
  if (shown.showView) shown.showView(parameters);
}

/** Loads a page again that shows a failure, unless that would lose an edit. */
function recover() {
  if (!main.querySelector(".note.bad") || document.querySelector("textarea, dialog")) return;
  closePage();
  route();
}

async function start() {
  addEventListener("hashchange", route);
  route();
  followReadiness(recover);
  while (!sessionOpen) {
    try {
      await openSession();
      sessionOpen = true;
    } catch (error) {
      fill(main, failure(error), muted("This page opens as soon as the member serves."));
      await sleep(2000);
    }
  }
  fill(
    document.getElementById("user"),
    session.auth ? `${session.user} ` : "Authentication is off",
    sessionStorage.getItem("token") && button("Log out", logOut),
  );
  route();
}

start();
