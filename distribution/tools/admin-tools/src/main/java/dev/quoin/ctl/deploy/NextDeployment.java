package dev.quoin.ctl.deploy;

import dev.quoin.deploy.format.Check;
import dev.quoin.deploy.format.ClusterReport;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Inspection;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.format.TrialSettings;
import java.security.PrivateKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Makes the next document from a member's report. It takes nothing over from the last one unless that one's signature holds. */
record NextDeployment(ClusterReport report, PrivateKey key) {
    /** Returns whether this command's key has signed the reported document. */
    boolean isOwn() {
        return SignedDeployment.sign(report.signed().document(), key).equals(report.signed());
    }

    /** The command lacks other operators' public keys, so it relies on a member's check, and on the others having the same text. */
    private boolean isVerified() throws DeployException {
        Deployment current = report.signed().read();
        boolean checked = report.verified() == ClusterReport.Verified.YES;
        List<String> digests = report.members().stream()
                .map(Peer::progress)
                .filter(progress -> progress.serial() == current.serial())
                .map(Progress::digest)
                .toList();
        return report.signed().equals(SignedDeployment.NONE)
                || isOwn()
                || (checked
                        && 2 * Collections.frequency(digests, report.signed().digest()) >= digests.size());
    }

    /** Returns whether the members hold their clients for a document from a snapshot, whose signature they cannot verify. */
    boolean isUnverifiedRestore() {
        return report.verified() == ClusterReport.Verified.NO
                && !report.members().isEmpty()
                && report.members().stream()
                        .allMatch(member -> member.progress().serial() == 0);
    }

    private DeployException unverified() throws DeployException {
        return new DeployException(
                "the signature of deployment " + report.signed().read().serial()
                        + " cannot be verified, so nothing was signed: the member's copy was edited, or its key was withdrawn. Give another member in --endpoints, or first apply the file that is in force");
    }

    Deployment applying(Content content, TrialSettings trial) throws DeployException {
        Deployment current = report.signed().read();
        // If the rollout fails, such members must neither run the snapshot's content nor serve without any.
        Content inForce = isUnverifiedRestore() ? content : current.goal(report.outcome());
        if (!isVerified() && !content.equals(inForce)) {
            throw unverified();
        } else if (!report.inspections().keySet().containsAll(members())
                || engines().contains("")) {
            throw new DeployException("a member cannot tell what it runs; see 'quoin deploy status', and try again");
        }
        return next(
                Deployment.Purpose.APPLY,
                content,
                inForce,
                trial,
                isVerified() ? current.lastDifferent(report.outcome()) : List.of());
    }

    Deployment rollingBack() throws DeployException {
        if (!isVerified()) {
            throw unverified();
        }
        Deployment current = report.signed().read();
        TrialSettings none = new TrialSettings(0, current.trial().stepMillis(), List.of());
        if (report.outcome() == Outcome.ROLLING) {
            // What has never been in force is nothing to return to.
            boolean again = current.purpose() == Deployment.Purpose.ROLLBACK;
            return next(
                    Deployment.Purpose.ROLLBACK,
                    again ? current.content() : current.before(),
                    again ? current.previous() : current.before(),
                    none,
                    current.earlier());
        }
        List<Content> earlier = current.lastDifferent(report.outcome());
        if (earlier.isEmpty()) {
            throw new DeployException("deployment " + current.serial()
                    + " records no earlier one that differed; to go further back, apply an earlier file");
        }
        return next(Deployment.Purpose.ROLLBACK, earlier.get(0), current.goal(report.outcome()), none, earlier);
    }

    /** Leaves out the members that have refused a rollback, if the rest are a quorum. Their failure then does not undo it. */
    Deployment afterChecks(Deployment checked, Map<String, Check> checks) {
        List<String> able = checked.members().stream()
                .filter(id -> {
                    Check check = checks.get(id);
                    return check == null || check.state() != Check.State.REFUSED;
                })
                .toList();
        List<String> voters = report.members().stream()
                .filter(member -> !member.learner())
                .map(Peer::id)
                .toList();
        return 2 * voters.stream().filter(able::contains).count() > voters.size() ? checked.withMembers(able) : checked;
    }

    private Deployment next(
            Deployment.Purpose purpose, Content content, Content previous, TrialSettings trial, List<Content> earlier)
            throws DeployException {
        content.validate();
        String engine = engines().size() == 1 ? engines().get(0) : "";
        return new Deployment(
                Deployment.FORMAT,
                purpose,
                report.cluster(),
                report.nextSerial(),
                content,
                previous,
                engine,
                members(),
                trial,
                earlier);
    }

    private List<String> engines() {
        return report.inspections().values().stream()
                .map(Inspection::engine)
                .distinct()
                .toList();
    }

    private List<String> members() {
        return report.members().stream().filter(Peer::follows).map(Peer::id).toList();
    }
}
