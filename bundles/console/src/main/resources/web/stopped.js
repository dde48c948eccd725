// Bundles that are installed but stopped. Only root may know of them.
import { own, session } from "./api.js";
import { bad, h } from "./dom.js";
import { startCommand } from "./failures.js";

export const shortName = (bundle) => bundle.name.replace(/^dev\.quoin\./, "");

/** Their short names; none if that is unknown. */
export async function stoppedBundles() {
  const { bundles = [] } = session.root ? await own("parts").catch(() => ({})) : {};
  return bundles.filter((bundle) => bundle.state === "STOPPED").map(shortName);
}

export const remedy = (name, what = `The bundle ${name} is stopped.`) =>
  bad(`${what} Start it with `, h("code", {}, startCommand(name)), ".");
