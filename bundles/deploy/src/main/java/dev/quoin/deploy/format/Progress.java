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
 * @param makesTrials false for a member of release 1.1.0, which reports none of the following
 * @param requests the requests that the new code has seen in its trial, or -1 if there was none
 * @param stuck whether a plugin hung when the member took it back, so that it needs a restart
 * @param onTrial whether it has changed, and can still fail the rollout; release 1.2.0 does not report it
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
        boolean onTrial) {
    public static final Progress NONE = new Progress("", 0, Outcome.COMPLETE, "", Phase.PENDING, "", false, false, "");

    /** Creates the progress of a member that makes no trials. */
    public Progress(
            String digest,
            long serial,
            Outcome outcome,
            String failure,
            Phase phase,
            String activity,
            boolean holdsClients,
            boolean joined,
            String refused) {
        this(digest, serial, outcome, failure, phase, activity, holdsClients, joined, refused, false, -1, false, false);
    }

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
