// Navigation. A page is a function that fills an element, and stops its work when its signal aborts.
import { access } from "./access.js";
import { logOut, openSession, send, session, sleep } from "./api.js";
import { cluster } from "./cluster.js";
import { button, failure, fill, h, muted } from "./dom.js";
import { keys } from "./keys.js";
import { leases } from "./leases.js";
import { parts } from "./parts.js";
import { space } from "./space.js";

const PAGES = new Map([
  ["Cluster", cluster],
  ["Keys", keys],
  ["Space", space],
  ["Leases", leases],
  ["Access", access],
  ["Parts", parts],
]);
const main = document.querySelector("main");
let current = new AbortController();

function route() {
  current.abort();
  current = new AbortController();
  const link = (name) => `#${name.toLowerCase()}`;
  const page = [...PAGES.keys()].find((name) => link(name) === location.hash) || "Cluster";
  document.title = `${page} · Quoin console`;
  fill(
    document.querySelector("nav"),
    [...PAGES.keys()].map((name) => h("a", { href: link(name), "aria-current": name === page && "page" }, name)),
  );
  PAGES.get(page)(main, current.signal);
  main.focus({ preventScroll: true });
}

async function start() {
  for (;;) {
    try {
      await openSession();
      break;
    } catch (error) {
      fill(main, failure(error), muted("Trying again…"));
      await sleep(2000);
    }
  }
  fill(
    document.getElementById("user"),
    session.auth ? `${session.user} ` : "Authentication is off",
    sessionStorage.getItem("token") && button("Log out", logOut),
  );
  addEventListener("hashchange", route);
  route();
  // Shows and hides the banner of a lost connection on pages that do not poll.
  setInterval(() => send("../version").catch(() => {}), 3000);
}

start();
