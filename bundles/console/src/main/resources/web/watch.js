// Reads past changes with a watch that ends as soon as it has caught up.
import { stream } from "./api.js";

/** Gives the revision that the watch has reached, or the one before which the changes are `compacted`. */
async function catchUp(requests, from, onEvent) {
  const creations = requests.map((request) => ({ create_request: { ...request, start_revision: from } }));
  // The member answers a progress request when it has sent all earlier events.
  for await (const result of stream("watch", [...creations, { progress_request: {} }])) {
    if (Number(result.compact_revision)) return { compacted: Number(result.compact_revision) };
    if (result.canceled) throw cancellation(result.cancel_reason || "the watch was canceled");
    if (result.events) result.events.forEach(onEvent);
    else if (!result.created) return { revision: Number(result.header.revision) };
  }
  throw new Error("The member has closed the connection.");
}

/** The reason is a gRPC error as Go prints it. */
function cancellation(reason) {
  const [, code, message = reason] = /^rpc error: code = (\w+) desc = (.*)$/.exec(reason) || [];
  return Object.assign(new Error(message), code === "PermissionDenied" && { status: 403 });
}

/** The current revision. Fails unless the user may watch the ranges. */
export const watchableRevision = async (requests) => (await catchUp(requests, 0, () => {})).revision;

/**
 * Passes on events after the revision `seen`, at least up to `latest`, which the member must have reached. Gives the
 * `revision` that is seen now. Changes before the revision `compacted` may be missing.
 */
export async function readChanges(requests, seen, latest, onEvent) {
  let compacted = 0;
  for (let from = seen + 1; from <= latest; from = Math.max(from + 1, compacted)) {
    const end = await catchUp(requests, from, onEvent);
    if (!end.compacted) return { revision: end.revision, compacted };
    compacted = end.compacted;
  }
  return { revision: Math.max(seen, latest), compacted };
}
