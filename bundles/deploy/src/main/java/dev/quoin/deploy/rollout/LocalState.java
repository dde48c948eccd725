package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Progress.Phase;
import dev.quoin.deploy.format.SignedDeployment;
import java.util.List;
import java.util.Objects;

/**
 * What a member keeps on its disk about deployments.
 *
 * <p>The names of the components are those in {@code state.json}.
 *
 * @param signed the last document that it accepted
 * @param outcome how the rollout of that document stands, as far as the member knows
 * @param failure why that rollout failed, or the empty string
 * @param joined whether it has ever had what the cluster runs
 * @param running the content that it last reached
 * @param applied the serial number of the document whose new content that is; 0 after a return to the previous content
 * @param intent the change that has begun, if there is one
 * @param undo what the member returns to if the rollout fails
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
     * @param open false if there is no such change
     * @param managed the bundles that deployments may have changed
     * @param broken the bundles that had failed before the change
     * @param step describes the step in progress, or is empty
     * @param attempts how often {@code step} has been started
     */
    public record Intent(
            boolean open,
            Content target,
            List<String> managed,
            List<String> broken,
            String step,
            int attempts,
            Turn turn) {
        static final Intent NONE = new Intent(false, Content.EMPTY, List.of(), List.of(), "", 0, Turn.NONE);

        /** Supplies the field that a stored file may lack; see {@code FORMAT.md}. */
        public Intent {
            turn = Objects.requireNonNullElse(turn, Turn.NONE);
        }

        Intent affecting(List<String> bundles) {
            Turn next = new Turn(turn.serial(), turn.process(), turn.judge(), turn.fallback(), bundles);
            return new Intent(open, target, managed, broken, step, attempts, next);
        }

        Intent withStep(String next) {
            return new Intent(open, target, managed, broken, next, next.equals(step) ? attempts + 1 : 1, turn);
        }
    }

    /**
     * What a member needs to know if its process ends during a change.
     *
     * @param serial the deployment for which the change began
     * @param process identifies the run of the process; it is empty if the stored file has no turn
     * @param judge the member's name if its trial decides over the rollout, else the empty string
     * @param fallback what the member then starts with
     * @param affected the bundles whose code or configuration the steps so far have changed, and those that depend on them
     */
    public record Turn(long serial, String process, String judge, Content fallback, List<String> affected) {
        static final Turn NONE = new Turn(0, "", "", Content.EMPTY, List.of());

        boolean decidesRollout() {
            return !judge.isEmpty();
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

    /** During a change, a new filter is not required yet, and one that is being removed no longer is. */
    List<String> requiredFilters() {
        return running.requiredFilters().stream()
                .filter(name ->
                        !intent.open() || intent.target().requiredFilters().contains(name))
                .toList();
    }

    /** While a rollout is not complete, a member that has served before may do so with either content, on any engine. */
    boolean mayServe(Deployment deployment, boolean complete) {
        boolean either = runsPluginsOf(deployment.content()) || runsPluginsOf(deployment.previous());
        return !intent.open() && (running.equals(deployment.goal(outcome)) || (either && joined && !complete));
    }

    private boolean runsPluginsOf(Content content) {
        return content.equals(running.withEngine(content.engine()));
    }

    /** Returns whether the member has done what the deployment's outcome demands. */
    boolean hasReached(Deployment deployment) {
        boolean isApplied = applied == deployment.serial();
        return outcome == Outcome.FAILED ? !isApplied && running.equals(deployment.previous()) : isApplied;
    }

    /** Returns the phase of a member that is not blocked. */
    Phase phase(Deployment deployment) {
        if (intent.open()) {
            return isChangingTo(deployment) ? Phase.CHANGING : Phase.PENDING;
        }
        return hasReached(deployment) ? Phase.DONE : Phase.PENDING;
    }

    /** An open change that is left from an earlier deployment gives a member no precedence in the rollout of new code. */
    private boolean isChangingTo(Deployment deployment) {
        long begunFor = intent.turn().serial();
        return begunFor == 0 || begunFor == deployment.serial() || deployment.isReturn(outcome);
    }

    /** Accepts a newer document. A change that is open stays open, because its steps so far are not undone. */
    LocalState accepting(SignedDeployment next, Outcome known) {
        return new LocalState(next, known, "", joined, running, applied, intent.withStep(""), undo);
    }

    /** Accepts the document of another cluster than the last one's, and forgets the earlier cluster's serial numbers. */
    LocalState movingTo(SignedDeployment next) {
        return new LocalState(next, Outcome.ROLLING, "", false, running, 0, intent.withStep(""), Undo.NONE);
    }

    /** Takes a verified copy of the last document, which also tells what the member must be running if it has applied it. */
    LocalState verified(SignedDeployment copy, Deployment deployment) {
        return new LocalState(
                copy,
                outcome,
                failure,
                joined,
                applied == deployment.serial() ? deployment.content() : running,
                applied,
                intent,
                undo);
    }

    LocalState concluding(Outcome next, String reason) {
        return new LocalState(signed, next, reason, joined, running, applied, intent, undo);
    }

    /** Notes that the member has had what the cluster runs. */
    LocalState joining() {
        return new LocalState(signed, outcome, failure, true, running, applied, intent, undo);
    }

    LocalState intending(Intent next, Undo before) {
        return new LocalState(signed, outcome, failure, joined, running, applied, next, before);
    }

    LocalState withStep(String step) {
        return intending(intent.withStep(step), undo);
    }

    /** Notes what a new member has installed before its first turn, so that a restart restores the configurations. */
    public LocalState beginningWith(Content content) {
        return new LocalState(signed, outcome, failure, joined, content, applied, intent, undo);
    }

    /** Ends the change. */
    LocalState reaching(Content content, long serial) {
        return new LocalState(signed, outcome, failure, joined, content, serial, Intent.NONE, undo);
    }
}
