package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.plan.RolloutPlanner;
import org.jspecify.annotations.Nullable;

/**
 * The part of a member's trial that follows its turn, and lasts until all members have changed. No member completes the rollout while
 * another's trial is open, so a failure at the last moment is not overruled. One thread uses it.
 */
final class MemberTrial {
    /** Null after a restart. */
    private final @Nullable LocalChange change;

    private boolean open;

    /** Continues the trial of a change that is done, if it had one. */
    MemberTrial(LocalChange change) {
        this.change = change;
        open = change.isOnTrial();
    }

    /** Finds a trial that a restart has interrupted. The new code may have ended the process, so that trial fails. */
    MemberTrial(LocalState state, Deployment deployment) {
        change = null;
        open = state.outcome() == Outcome.ROLLING
                && !deployment.isReturn(state.outcome())
                && state.hasReached(deployment);
    }

    boolean isOpen() {
        return open;
    }

    void end() {
        open = false;
    }

    /** Returns the number of requests that the new code has seen in the member's turn, or -1 if it has had no trial. */
    long requests() {
        return change == null ? -1 : change.requests();
    }

    /** Throws if the member no longer works. Without a quorum's answers it waits, since the rollout may have ended. */
    void review(RolloutPlanner planner) throws DeployException {
        open &= planner.expected().contains(planner.self().id());
        if (!open || !planner.hearsQuorum()) {
            return;
        } else if (change == null) {
            throw new DeployException("it restarted after its turn; the new code may have ended it, so see its log");
        }
        boolean last = planner.allHaveChanged();
        change.recheck(last);
        open = !last;
    }
}
