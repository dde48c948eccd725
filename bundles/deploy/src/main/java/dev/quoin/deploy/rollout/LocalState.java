package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.SignedDeployment;
import java.util.List;

/**
 * What a member keeps on its disk about deployments.
 *
 * @param signed the last document that it accepted
 * @param joined whether it has ever had what the cluster runs
 * @param running the content that it last reached
 * @param applied the serial number of the document whose new content that is; 0 after a return to the previous content
 */
public record LocalState(
        SignedDeployment signed,
        Outcome outcome,
        String failure,
        boolean joined,
        Content running,
        long applied,
        Intent intent,
        Undo undo) {
    public static final LocalState NEW = new LocalState(
            SignedDeployment.NONE, Outcome.COMPLETE, "", false, Content.EMPTY, 0, Intent.NONE, Undo.NONE);

    /**
     * A change that has begun. Each step is recorded before it is made.
     *
     * @param managed the bundles that deployments may have changed
     * @param broken the bundles that had failed before the change
     * @param attempts how often {@code step} has been started
     */
    public record Intent(
            boolean open, Content target, List<String> managed, List<String> broken, String step, int attempts) {
        static final Intent NONE = new Intent(false, Content.EMPTY, List.of(), List.of(), "", 0);

        Intent at(String next) {
            return new Intent(open, target, managed, broken, next, next.equals(step) ? attempts + 1 : 1);
        }
    }

    /** What the member really ran before the deployment {@code serial}, including its engine and jars that were installed locally. */
    public record Undo(long serial, Content content) {
        static final Undo NONE = new Undo(0, Content.EMPTY);
    }

    /** Returns the bundles that are removed when a deployment no longer names them. */
    public List<String> managed() {
        return intent.open() ? intent.managed() : running.bundleNames();
    }

    LocalState accepting(SignedDeployment next, Outcome known) {
        return new LocalState(next, known, "", joined, running, applied, intent.at(""), undo);
    }

    /** Accepts the document of another cluster than the last one's, and forgets the earlier cluster's serial numbers. */
    LocalState movingTo(SignedDeployment next) {
        return new LocalState(next, Outcome.ROLLING, "", false, running, 0, intent.at(""), Undo.NONE);
    }

    LocalState concluding(Outcome next, String reason) {
        return new LocalState(signed, next, reason, joined, running, applied, intent, undo);
    }

    LocalState joining() {
        return new LocalState(signed, outcome, failure, true, running, applied, intent, undo);
    }

    LocalState intending(Intent next, Undo before) {
        return new LocalState(signed, outcome, failure, joined, running, applied, next, before);
    }

    LocalState at(String step) {
        return intending(intent.at(step), undo);
    }

    LocalState reaching(Content content, long serial) {
        return new LocalState(signed, outcome, failure, joined, content, serial, Intent.NONE, undo);
    }
}
