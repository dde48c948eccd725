// The archive's lag, where a member has the bundle `archive`.
import { bad, card, duration, h, muted, plural } from "../dom.js";
import { nameOf } from "./members.js";

/** The gauge is 0 while the lag is unknown. */
function describeLag(seconds) {
  if (!seconds) return "The archive's lag is unknown: the reader has not reported a point that can be restored.";
  return `The archive is ${seconds < 1 ? "less than 1 s" : duration(seconds)} behind.`;
}

export function archiveCard(members) {
  const serving = members.filter((member) => "archiveLastRead" in member);
  const [latest] = serving.sort((a, b) => b.archiveLastRead - a.archiveLastRead);
  if (!latest) return null;
  const start = h("code", {}, "quoin archive run --endpoints … --to DIR");
  if (!latest.archiveLastRead) return card("Archive", muted("No reader has connected. Start one with ", start, "."));
  const lag = describeLag(latest.archiveLag);
  const readers = serving.reduce((sum, member) => sum + (member.archiveReaders || 0), 0);
  const lastRead = new Date(1000 * latest.archiveLastRead).toLocaleString("en-GB");
  return card(
    "Archive",
    readers
      ? h("p", {}, `${lag} ${plural(readers, "reader")}; last read from ${nameOf(latest)}.`)
      : bad(`${lag} No reader is connected; the last read was at ${lastRead}. Start one with `, start, "."),
  );
}
