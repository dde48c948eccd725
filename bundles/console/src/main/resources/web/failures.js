// Turns a call that failed into an error that says what happened, and what to do.

const READS = /\/(range|watch|timetolive|leases|status|snapshot|get|list|authenticate|kubernetes)$/;
const LEARNER = /rpc not supported for learner/i;
const PROXY_GOT_NO_ANSWER = [502, 503, 504];
const STOPPED = /this path is temporarily unavailable: (?:dev\.quoin\.)?([\w.]+) is not running/;

export const startCommand = (bundle) => `quoin bundle start ${bundle}`;

export function noAnswer(url, { method = "GET", reads = method === "GET" || READS.test(url) } = {}) {
  const uncertain = reads ? "" : " The change may have been applied.";
  return new Error(`Disconnected: the member did not answer.${uncertain}`);
}

function parsed(text) {
  try {
    return text.startsWith("{") ? JSON.parse(text) : {};
  } catch (notJson) {
    return {};
  }
}

/**
 * The error is `unserved` if no bundle serves the path, as against a lease, member or v2 key that is not found. If the
 * bundle that served it has stopped, `stopped` is its name. A `plain` error is the port's, whoever the user is.
 */
export function refusal(url, options, status, text) {
  // The member sends no HTML, and a reverse proxy's page is not for the user to read.
  if (text.startsWith("<")) {
    if (PROXY_GOT_NO_ANSWER.includes(status)) return noAnswer(url, options);
    return new Error(`A proxy in front of the member has refused the request with the HTTP status ${status}.`);
  }
  const body = parsed(text);
  const given = body.message || (body.error && (body.error.message || body.error));
  const [, stopped] = (status === 503 && STOPPED.exec(text)) || [];
  const unserved = Boolean(stopped) || (status === 404 && !given);
  let message = given || text || `HTTP status ${status}`;
  if (stopped) message = `The bundle ${stopped} is not running. Start it with ${startCommand(stopped)}.`;
  else if (LEARNER.test(message))
    message = "This member is a learner, which only shows its own keys and figures. For this, use a voter's console.";
  else if (unserved && url.startsWith("../v3/"))
    message =
      "The console needs the JSON gateway. Start the member with the feature gateway, and without --enable-grpc-gateway=false.";
  return Object.assign(new Error(message), { status, body, unserved, stopped, plain: !given });
}
