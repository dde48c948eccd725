// The archive's lag, where a member has the bundle `archive`.
import { bad, card, duration, h, muted, plural } from "../dom.js";
import { nameOf } from "./members.js";

export function archivePanel(members) {
  const serving = members.filter((member) => "archiveLastRead" in member);
  const [latest] = serving.sort((a, b) => b.archiveLastRead - a.archiveLastRead);
  if (!latest) return null;
  const start = h("code", {}, "quoin archive run --endpoints … --to DIR");
  if (!latest.archiveLastRead) return card("Archive", muted("No reader has connected. Start one with ", start, "."));
  const lag = `The archive is ${duration(latest.archiveLag || 0)} behind.`;
  const readers = serving.reduce((sum, member) => sum + (member.archiveReaders || 0), 0);
  const lastRead = new Date(1000 * latest.archiveLastRead).toLocaleString("en-GB");
  return card(
    "Archive",
    readers
      ? h("p", {}, `${lag} ${plural(readers, "reader")}; last read from ${nameOf(latest)}.`)
      : bad(`${lag} No reader is connected; the last read was at ${lastRead}. Start one with `, start, "."),
  );
}
