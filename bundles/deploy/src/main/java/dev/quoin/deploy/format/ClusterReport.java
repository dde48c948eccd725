package dev.quoin.deploy.format;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The answer to {@link DeployMethods#STATUS}.
 *
 * @param cluster the name for which documents must be signed
 * @param signed the answering member's deployment
 * @param keyProblem why {@link Deployment#KEY} does not hold that deployment, or the empty string
 * @param inspections the inspections by member ID, if they were asked for
 * @param verified whether the answering member has verified the deployment's signature; a member of release 1.1.0 does not tell
 * @param clientUrls the members' client URLs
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
    /** Tells whether one of the member's public keys has signed its copy of the document. */
    public enum Verified {
        YES,
        NO,
        UNKNOWN
    }

    /** Supplies what a member of release 1.1.0 does not report. */
    public ClusterReport {
        verified = Objects.requireNonNullElse(verified, Verified.UNKNOWN);
        clientUrls = Objects.requireNonNullElse(clientUrls, List.of());
    }

    /** Returns a serial number that every member accepts, even one whose own document the others refuse. */
    public long nextSerial() throws DeployException {
        List<String> refused =
                members.stream().map(member -> member.progress().refused()).toList();
        long highest = members.stream()
                .map(Peer::progress)
                .filter(progress -> refused.contains(progress.digest()))
                .mapToLong(Progress::serial)
                .reduce(signed.read().serial(), Math::max);
        return highest + 1;
    }

    /** Throws if members are still changing to the deployment, or returning from it. */
    public void requireNoRollout() throws DeployException {
        boolean returning = outcome == Outcome.FAILED
                && members.stream()
                        .anyMatch(member -> member.follows()
                                && !member.progress().holdsClients()
                                && (member.progress().phase() == Progress.Phase.PENDING
                                        || member.progress().phase() == Progress.Phase.CHANGING));
        if (outcome == Outcome.ROLLING || returning) {
            throw new DeployException("the rollout of deployment "
                    + signed.read().serial() + " is in progress; wait for it ('quoin deploy status')"
                    + (returning ? "" : ", or undo it ('quoin deploy rollback')"));
        }
    }
}
