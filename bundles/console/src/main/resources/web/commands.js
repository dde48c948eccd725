// Command lines for what cannot be done in the browser.
import { session } from "./api.js";
import { h } from "./dom.js";

const quoted = (word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replace(/'/g, "'\\''")}'`);

/** A command for a POSIX shell, with each argument on a line of its own. */
export const command = (program, words) => h("pre", {}, [program, ...words.map(quoted)].join(" \\\n  "));

/** An `etcdctl` command for some client URLs, as the current user. */
export function etcdctl(urls, ...words) {
  const secure = urls.some((url) => url.startsWith("https:"));
  const login = session.auth ? [`--user=${session.user}`] : [];
  return [
    command("etcdctl", [`--endpoints=${urls.join(",")}`, ...login, ...words]),
    secure && h("p", {}, "Add --cacert, --cert and --key as for your other etcdctl commands."),
  ];
}
