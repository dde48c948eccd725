package dev.quoin.deploy.format;

/**
 * Where one member stands in a rollout, as it tells its peers.
 *
 * @param digest the hash of the last document that it accepted
 * @param serial that document's serial number, or 0
 * @param failure why the rollout failed, if it did
 * @param activity what the member is doing or waiting for
 * @param holdsClients whether client requests wait because it lacks the deployment
 * @param joined whether it has ever had what the cluster runs
 * @param refused the hash of a peer's document that it does not accept, or the empty string
 * @param makesTrials always true in a member's report. Nothing here reads it, but release 1.5.0 would take a member
 *     without it for one that cannot return from a deployment without a quorum
 * @param requests the requests that the new code has seen in its trial, or -1 if there was none
 * @param stuck whether a plugin hung when the member took it back, so that it needs a restart
 * @param onTrial whether it has changed, and can still fail the rollout
 * @param changeFailed whether it is {@link Phase#BLOCKED} because it cannot run the deployment, and neither waits for a
 *     quorum nor is stuck. Release 1.5.0 does not send it; such a member counts the failures itself at its next attempt
 */
public record Progress(
        String digest,
        long serial,
        Outcome outcome,
        String failure,
        Phase phase,
        String activity,
        boolean holdsClients,
        boolean joined,
        String refused,
        boolean makesTrials,
        long requests,
        boolean stuck,
        boolean onTrial,
        boolean changeFailed) {
    /** Stands for the report of a member that has not answered. */
    public static final Progress NONE = new Progress(
            "", 0, Outcome.COMPLETE, "", Phase.PENDING, "", false, false, "", false, -1, false, false, false);

    /** Describes the phase in a few words. */
    public String state() {
        boolean failed = outcome == Outcome.FAILED;
        return switch (phase) {
            case PENDING -> "pending";
            case CHANGING -> failed ? "rolling back" : "changing";
            case DONE -> serial == 0 ? "no deployment" : failed ? "rolled back" : "up to date";
            case BLOCKED -> "blocked";
        };
    }

    /** Tells how far the member is from what its outcome demands. */
    public enum Phase {
        PENDING,
        CHANGING,
        DONE,
        /** Its last attempt failed. It tries again later, and the other members do not wait for it. */
        BLOCKED
    }
}
