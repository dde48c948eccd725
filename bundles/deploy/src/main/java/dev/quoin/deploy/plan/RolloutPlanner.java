package dev.quoin.deploy.plan;

import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Peer.Contact;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.Progress.Phase;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides one member's next action in a rollout. Every member runs it, so there is no coordinator that could be lost.
 *
 * <p>A rollback, like the return after a failure, needs only a quorum. Only two of its steps wait. An update that
 * restarts the member waits until the others are a quorum. And if a plugin's stop has ended or blocked a member, the
 * next member waits unless the rest are a quorum.
 *
 * <p>A rollout continues when the leader changes, and while NOSPACE is raised.
 *
 * @param others the other members, which were asked after {@code rollout} was read
 * @param leader the ID of the Raft leader
 * @param expected the IDs of the members that have checked the document, from {@link Deployment#members}
 * @param rollout the value of the key on which the members take turns
 * @param turns which members fell silent in their turn
 */
public record RolloutPlanner(
        Peer self, List<Peer> others, String leader, List<String> expected, Rollout rollout, TurnWatch.Findings turns) {
    public static final String NO_QUORUM = "waiting until the other members are a healthy quorum";

    /** What the member does next. */
    public sealed interface Action {}

    /** The member stores a later outcome. */
    public record Conclude(Outcome outcome, String failure) implements Action {}

    /** The member writes this value, and changes unless another write came first. */
    public record TakeTurn(Rollout rollout) implements Action {}

    /** The member does not change now. The reason is empty if it has nothing to change. */
    public record Wait(String reason) implements Action {}

    public Action next() {
        Progress own = self.progress();
        for (Peer other : others) {
            Progress theirs = other.progress();
            if (theirs.digest().equals(own.digest()) && theirs.outcome().compareTo(own.outcome()) > 0) {
                return new Conclude(theirs.outcome(), theirs.failure());
            }
        }
        // A member that hears no quorum is itself the one that is cut off.
        if (!turns.failure().isEmpty() && hearsQuorum()) {
            return new Conclude(Outcome.FAILED, turns.failure());
        }
        if (!hasWork(self)) {
            return own.outcome() == Outcome.ROLLING && isComplete() ? new Conclude(Outcome.COMPLETE, "") : new Wait("");
        }
        Optional<String> obstacle = obstacle();
        return obstacle.isEmpty()
                ? new TakeTurn(new Rollout(own.digest(), own.outcome(), self.id()))
                : new Wait(obstacle.orElseThrow());
    }

    /** Returns what a waiting member leaves in the key: it gives up its turn, and records an outcome that is decided. */
    public Rollout whileWaiting() {
        Progress own = self.progress();
        boolean ownTurn = rollout.turn().equals(self.id());
        boolean decided = own.serial() > 0 && own.outcome() != Outcome.ROLLING;
        return ownTurn || decided ? new Rollout(own.digest(), own.outcome(), ownTurn ? "" : rollout.turn()) : rollout;
    }

    /** Returns whether the member's turn may include the steps that restart it. A return makes its other steps in any case. */
    public boolean mayRestart() {
        return !turns.returning() || self.progress().holdsClients() || self.learner() || othersAreHealthy();
    }

    /**
     * Returns whether this member's failure undoes a rollback, which it does only if most voters then have failed at it. A member that
     * cannot run what is in force serves no clients, so such a rollback would take the cluster from them.
     */
    public boolean failureUndoesRollback() {
        long failed = voters().filter(member -> member.equals(self) || hasFailed(member.progress()))
                .count();
        return 2 * failed > voters().filter(Peer::follows).count();
    }

    private boolean hasFailed(Progress theirs) {
        return theirs.changeFailed() && theirs.digest().equals(self.progress().digest());
    }

    private boolean isComplete() {
        return allHaveChanged()
                && members()
                        .map(Peer::progress)
                        .noneMatch(theirs -> theirs.onTrial()
                                && theirs.digest().equals(self.progress().digest()));
    }

    /** Returns whether the rollout waits for no other member's change. */
    public boolean allHaveChanged() {
        return others.stream().noneMatch(other -> hasWork(other) || isAwaited(other))
                && (turns.returning() || turns.silent().isEmpty())
                && hearsQuorum();
    }

    public boolean hearsQuorum() {
        return voters().filter(Peer::isUp).count() >= quorum();
    }

    /** Returns why this member, which has a change to make, may not take the turn now. */
    private Optional<String> obstacle() {
        for (Peer other : others) {
            if (rollout.turn().equals(other.id()) && hasWork(other)) {
                return Optional.of("waiting for " + other.name());
            } else if (waitsForAnswer(other)) {
                return Optional.of("waiting for " + other.name() + ", which does not answer");
            } else if (other.progress().stuck() && turns.returning() && !isUrgent(self) && !othersAreHealthy()) {
                return Optional.of("waiting for a restart of " + other.name() + ", on which a plugin hangs");
            }
        }
        Peer first = members().filter(this::hasWork).min(order()).orElseThrow();
        if (!first.equals(self)) {
            return Optional.of("waiting for " + first.name());
        }
        return turns.returning() || isUrgent(self) || self.learner() || othersAreHealthy()
                ? Optional.empty()
                : Optional.of(NO_QUORUM);
    }

    /** A return waits only for a member that the same return has silenced, because it may do that to the next one too. */
    private boolean waitsForAnswer(Peer other) {
        boolean suspect = other.contact() == Contact.SUSPECT;
        if (turns.returning()) {
            return turns.silent().contains(other.id()) && !isUrgent(self) && (suspect || !othersAreHealthy());
        }
        return (turns.silent().contains(other.id()) && self.progress().outcome() == Outcome.ROLLING)
                || (suspect && rollout.turn().equals(other.id()))
                || (isAwaited(other) && !isUrgent(self));
    }

    /**
     * Orders the members that have a change to make. Those that have begun or serve no clients come first. Then come the learners,
     * whose failure costs no vote, and last the leader, whose restart costs an election.
     */
    private Comparator<Peer> order() {
        return Comparator.comparing((Peer member) -> !isChanging(member))
                .thenComparing(member -> !(isChanging(member) && rollout.turn().equals(member.id())))
                .thenComparing(member -> !isUrgent(member))
                .thenComparing(member -> !member.learner())
                .thenComparing(member -> member.id().equals(leader))
                .thenComparing(Peer::id);
    }

    /** With one or two voters the others can never be a quorum, so it is enough that all of them are up. */
    private boolean othersAreHealthy() {
        long up = others.stream()
                .filter(other ->
                        !other.learner() && other.isUp() && !other.progress().stuck())
                .count();
        return up >= Math.min(quorum(), voters().count() - 1);
    }

    /** Returns whether a member has yet to change, and is able to. Nobody waits for one that refuses the document or is blocked. */
    private boolean hasWork(Peer member) {
        Progress own = self.progress();
        Progress theirs = member.progress();
        boolean blocked = theirs.refused().equals(own.digest())
                || (theirs.phase() == Phase.BLOCKED && theirs.digest().equals(own.digest()));
        return member.follows() && !blocked && !member.hasReached(own.digest(), own.outcome());
    }

    /** A member that has checked the document and has only just stopped answering may be restarting for its change. */
    private boolean isAwaited(Peer member) {
        return member.contact() == Contact.SUSPECT && expected.contains(member.id());
    }

    /** A member that is half changed, or serves no clients, must not wait for one that may never return. */
    private static boolean isUrgent(Peer member) {
        return isChanging(member) || member.progress().holdsClients();
    }

    private static boolean isChanging(Peer member) {
        return member.progress().phase() == Phase.CHANGING;
    }

    private long quorum() {
        return voters().count() / 2 + 1;
    }

    private Stream<Peer> voters() {
        return members().filter(member -> !member.learner());
    }

    private Stream<Peer> members() {
        return Stream.concat(Stream.of(self), others.stream());
    }
}
