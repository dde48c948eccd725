package dev.quoin.deploy.plan;

import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Peer.Contact;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.Progress.Phase;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides one member's next action in a rollout. Every member runs it, so there is no coordinator that could be lost.
 *
 * @param others the other members, which were asked after {@code rollout} was read
 * @param leader the ID of the Raft leader
 * @param expected the IDs in {@link Deployment#members}
 */
public record RolloutPlanner(Peer self, List<Peer> others, String leader, List<String> expected, Rollout rollout) {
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
        if (!hasWork(self)) {
            return own.outcome() == Outcome.ROLLING && isComplete() ? new Conclude(Outcome.COMPLETE, "") : new Wait("");
        }
        String obstacle = obstacle();
        return obstacle.isEmpty()
                ? new TakeTurn(new Rollout(own.digest(), own.outcome(), self.id()))
                : new Wait(obstacle);
    }

    /** Returns what a waiting member leaves in the key: it gives up its turn, and records an outcome that is decided. */
    public Rollout whileWaiting() {
        Progress own = self.progress();
        boolean ownTurn = rollout.turn().equals(self.id());
        boolean decided = own.serial() > 0 && own.outcome() != Outcome.ROLLING;
        return ownTurn || decided ? new Rollout(own.digest(), own.outcome(), ownTurn ? "" : rollout.turn()) : rollout;
    }

    private boolean isComplete() {
        return others.stream().noneMatch(other -> hasWork(other) || isAwaited(other))
                && voters().filter(Peer::isUp).count() >= quorum();
    }

    private String obstacle() {
        for (Peer other : others) {
            boolean hasTurn = rollout.turn().equals(other.id());
            if (hasTurn && hasWork(other)) {
                return "waiting for " + other.name();
            } else if ((hasTurn && other.contact() == Contact.SUSPECT) || (isAwaited(other) && !isUrgent(self))) {
                return "waiting for " + other.name() + ", which does not answer";
            }
        }
        Peer first = members().filter(this::hasWork).min(order()).orElseThrow();
        if (!first.equals(self)) {
            return "waiting for " + first.name();
        }
        return isUrgent(self) || self.learner() || othersAreHealthy()
                ? ""
                : "waiting until the other members are a healthy quorum";
    }

    /** A member that has begun comes first, and the leader last. */
    private Comparator<Peer> order() {
        return Comparator.comparing((Peer member) -> !isChanging(member))
                .thenComparing(member -> !(isChanging(member) && rollout.turn().equals(member.id())))
                .thenComparing(member -> !isUrgent(member))
                .thenComparing(member -> !member.learner())
                .thenComparing(member -> member.id().equals(leader))
                .thenComparing(Peer::id);
    }

    /** With one or two voters the others can never be a quorum, so it must do that all of them are up. */
    private boolean othersAreHealthy() {
        long up = others.stream()
                .filter(other -> !other.learner() && other.isUp())
                .count();
        return up >= Math.min(quorum(), voters().count() - 1);
    }

    private boolean hasWork(Peer member) {
        Progress own = self.progress();
        Progress theirs = member.progress();
        boolean blocked = theirs.refused().equals(own.digest())
                || (theirs.phase() == Phase.BLOCKED && theirs.digest().equals(own.digest()));
        return member.follows() && !blocked && !member.hasReached(own.digest(), own.outcome());
    }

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
