package dev.quoin.deploy.format;

import java.util.List;
import java.util.Map;

/**
 * What one member tells {@code quoin deploy} about the whole cluster, as the answer to {@link DeployMethods#STATUS}.
 *
 * @param cluster the name for which documents must be signed
 * @param signed the newest document that the answering member knows
 * @param outcome how the rollout of that document stands
 * @param failure why that rollout failed, or the empty string
 * @param keyProblem why {@link Deployment#KEY} does not hold that document, or the empty string
 * @param members all members, including the answering one
 * @param inspections the inspections by member ID, if the command has asked for them
 * @param verified whether one of the answering member's public keys has signed the document
 * @param clientUrls the members' client URLs, to which the command turns if this member stops answering
 */
public record ClusterReport(
        String cluster,
        SignedDeployment signed,
        Outcome outcome,
        String failure,
        String keyProblem,
        List<Peer> members,
        Map<String, Inspection> inspections,
        Verified verified,
        List<String> clientUrls) {
    /** The result of the check of a signature. It is not a boolean, because release 1.5.0 reads and sends these words. */
    public enum Verified {
        YES,
        NO
    }

    /**
     * Returns the serial number for the next deployment. A member accepts only a number above that of its own document. One
     * that has come from another cluster may have a higher number than this cluster, in a document that the others refuse.
     */
    public long nextSerial() throws DeployException {
        List<String> refusedDigests =
                members.stream().map(member -> member.progress().refused()).toList();
        long highestRefused = members.stream()
                .map(Peer::progress)
                .filter(progress -> refusedDigests.contains(progress.digest()))
                .mapToLong(Progress::serial)
                .max()
                .orElse(0);
        return Math.max(signed.read().serial(), highestRefused) + 1;
    }

    /** Throws if members are still changing to the deployment, or are returning from it after a failure. */
    public void requireNoRollout() throws DeployException {
        boolean returning = outcome == Outcome.FAILED && members.stream().anyMatch(ClusterReport::isStillReturning);
        if (outcome == Outcome.ROLLING || returning) {
            throw new DeployException("the rollout of deployment "
                    + signed.read().serial() + " is in progress; wait for it ('quoin deploy status')"
                    + (returning ? "" : ", or undo it ('quoin deploy rollback')"));
        }
    }

    /** A member that is blocked or serves no clients does not count, because it may need the next deployment to recover. */
    private static boolean isStillReturning(Peer member) {
        Progress progress = member.progress();
        return member.follows()
                && !progress.holdsClients()
                && (progress.phase() == Progress.Phase.PENDING || progress.phase() == Progress.Phase.CHANGING);
    }
}
