package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.plan.RolloutPlanner;
import org.jspecify.annotations.Nullable;

/**
 * What remains of a member's turn until all members have changed: the new code is still on trial, and its failure still fails the
 * rollout. No member completes the rollout while another is on trial, so a failure at the last moment is not overruled. One thread
 * uses it.
 */
final class FinishedTurn {
    /** The change that the turn has made. It is null if there was none, or if this bundle has restarted since. */
    private final @Nullable LocalChange change;

    private boolean onTrial;

    /** Continues the trial of a change that is done, if it had one. */
    FinishedTurn(LocalChange change) {
        this.change = change;
        onTrial = change.isOnTrial();
    }

    /** Finds a trial that a restart has interrupted. The new code may have ended the process, so that trial fails. */
    FinishedTurn(LocalState state, Deployment deployment) {
        change = null;
        onTrial = state.outcome() == Outcome.ROLLING
                && !deployment.isReturn(state.outcome())
                && state.hasReached(deployment);
    }

    boolean isOnTrial() {
        return onTrial;
    }

    void endTrial() {
        onTrial = false;
    }

    /** Returns the number of requests that the new code has seen in the member's turn, or -1 if it has had no trial. */
    long requests() {
        return change == null ? -1 : change.requests();
    }

    /** Throws if the member no longer works. Without a quorum's answers it waits, since the rollout may have ended. */
    void review(RolloutPlanner planner) throws DeployException {
        // Only the members that have checked the document can fail its rollout.
        onTrial &= planner.expected().contains(planner.self().id());
        if (!onTrial || !planner.hearsQuorum()) {
            return;
        } else if (change == null) {
            throw new DeployException("it restarted after its turn; the new code may have ended it, so see its log");
        }
        boolean last = planner.allHaveChanged();
        change.recheck(last);
        onTrial = !last;
    }
}
