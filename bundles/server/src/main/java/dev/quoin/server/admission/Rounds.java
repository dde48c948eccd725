package dev.quoin.server.admission;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.admission.View.Occasion;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.WaitLog;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a running member follow the {@link Planner}. Each round asks the other members, and carries out one step. While all are connected
 * and have the same list, a round sends nothing. Between rounds, the member's {@link Status} follows from the last answers. Any thread.
 */
final class Rounds {
    static final long TICK_MILLIS = 100;
    static final long ROUND_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(Rounds.class);

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final OwnState own;
    private final Actions actions;
    private final AutomaticMembership.Listener listener;
    private final WaitLog log;

    private volatile Status status =
            new Status(Serving.UNDECIDED, Obstacle.NOT_CAUGHT_UP.with().problem(), "");
    private volatile boolean decided;
    private CompletableFuture<?> round = completedFuture(null);
    private long roundNanos;
    private List<Answer> answers = List.of();
    private Class<?> lastKind = Step.class;
    private String contradiction = "";

    /** Why the last step has failed, or the empty string. */
    private volatile String failure = "";

    /** The {@link #connections} with which all members were found to agree; none if they were not. */
    private List<Long> settled = List.of();

    enum Serving {
        UNDECIDED,
        SERVES,
        APART
    }

    /** {@code problem} says why the member is not ready. */
    record Status(Serving serving, String problem, String warning) {}

    Rounds(
            MemberContext member,
            RequestPipeline pipeline,
            OwnState own,
            Actions actions,
            AutomaticMembership.Listener listener) {
        this.member = member;
        this.pipeline = pipeline;
        this.own = own;
        this.actions = actions;
        this.listener = listener;
        log = new WaitLog(member.clock(), problem -> LOG.warn("this member is not ready: {}", problem));
    }

    Status status() {
        return status;
    }

    /** Returns whether the member has caught up, and knows whether it may serve. */
    boolean hasDecided() {
        return decided;
    }

    synchronized void answeredAtStart(List<Answer> first) {
        answers = first;
    }

    void tick() {
        pipeline.timer().after(status.problem().isEmpty() ? ROUND_MILLIS : TICK_MILLIS, this::tick);
        check();
    }

    synchronized void caughtUp() {
        own.set(Fact.CAUGHT_UP, true);
        if (!contradiction.isEmpty()) {
            enforce(status);
        } else if (own.mode() == Mode.FLAGS) {
            enforce(new Status(Serving.SERVES, "", ""));
        } else {
            // Leases must not expire on a member that may be apart.
            pipeline.guard().suspend(true);
            pipeline.timer().now(this::check);
        }
    }

    private synchronized void check() {
        View view = own.view(Occasion.ROUND, answers, Set.of());
        Step step = Planner.next(view);
        show(view, step);
        log.waitingFor(status.problem());
        long now = member.clock().nanos();
        boolean isDue = TimeUnit.NANOSECONDS.toMillis(now - roundNanos) > ROUND_MILLIS - TICK_MILLIS;
        boolean isNew = step.getClass() != lastKind || (own.has(Fact.CAUGHT_UP) && !own.has(Fact.ASKED));
        if (round.isDone() && (isDue || isNew)) {
            roundNanos = now;
            round = run(view, step).whenComplete((done, bug) -> {
                if (bug != null) {
                    LOG.error("cannot check this member's membership", bug);
                }
            });
        }
    }

    private CompletableFuture<?> run(View before, Step expected) {
        boolean isForced = own.mode() == Mode.LIST && actions.findsForceRequest();
        boolean needsQuorum = isForced || (before.own().leader() != 0 && Planner.isReportedRemoved(before));
        List<Long> connections = connections();
        if (!needsQuorum && expected.equals(Step.SERVE) && before.own().leader() != 0 && connections.equals(settled)) {
            own.measureSilences(before);
            own.endRound(List.of());
            answers = List.of();
            return completedFuture(null);
        }
        Set<Fact> facts = isForced ? EnumSet.of(Fact.FORCE_REQUESTED) : EnumSet.noneOf(Fact.class);
        return (needsQuorum ? actions.confirmQuorum() : completedFuture(""))
                .thenCompose(refusal -> {
                    if (!refusal.isEmpty()) {
                        facts.add(Fact.NO_QUORUM);
                    }
                    return ask(before);
                })
                .thenCompose(fresh -> conclude(before, fresh, facts, connections))
                .thenAccept(refusal -> failure = refusal);
    }

    /** With {@code --join}, the only question is who answers at a former URL of the member. */
    private CompletableFuture<List<Answer>> ask(View before) {
        if (own.mode() == Mode.LIST) {
            return own.askAll(List.of());
        }
        List<String> former = Addresses.ownEntry(before)
                .filter(entry -> !entry.isAt(before.own().self().peerUrls())
                        && before.links().reachedBy().isEmpty())
                .map(ClusterMember::peerUrls)
                .orElse(List.of());
        return own.survey().ask(former, member.id());
    }

    private synchronized CompletableFuture<String> conclude(
            View before, List<Answer> fresh, Set<Fact> facts, List<Long> connections) {
        answers = fresh;
        own.set(Fact.ASKED, own.has(Fact.CAUGHT_UP));
        // A write may be on its way otherwise, and this must be known before the member's counters are read.
        if (status.serving() != Serving.SERVES
                && !own.has(Fact.ADMITS)
                && (member.loop().leader() == 0 || pipeline.proposals().isIdle())) {
            facts.add(Fact.QUIET);
        }
        own.measureSilences(own.view(Occasion.ROUND, fresh, facts));
        View view = own.view(Occasion.ROUND, fresh, facts);
        Step step = Planner.next(view);
        show(view, step);
        lastKind = step.getClass();
        settled = isSettled(view) ? connections : List.of();
        own.endRound(status.serving() == Serving.APART ? view.otherHistories() : List.of());
        if (before.links().connected().size() > 1 && !(step instanceof Step.Refuse || step instanceof Step.SetAside)) {
            own.set(Fact.JUST_RESTORED, false);
        }
        actions.keepUp(view);
        return actions.take(step);
    }

    /** A member's list changes only with a restart, which shows in the time since it has been connected. */
    private List<Long> connections() {
        return member.membership().members().stream()
                .map(other -> other.id() == member.id() ? 1 : member.transport().activeSince(other.id()))
                .toList();
    }

    private static boolean isSettled(View view) {
        PeerState own = view.own();
        long agreeing = view.states(Relation.SAME).stream()
                .filter(other ->
                        other.listed().equals(own.listed()) && other.admits() && view.isConnected(other.self()))
                .count();
        int size = own.listed().size();
        return agreeing == size - 1
                && own.members().size() == size
                && own.voters().size() == size
                && own.admits();
    }

    private void show(View view, Step step) {
        if (!contradiction.isEmpty()
                || step instanceof Step.Stop
                || step instanceof Step.Force
                || step instanceof Step.DropForce) {
            return;
        }
        Serving serving = view.own().isCaughtUp() ? Serving.SERVES : Serving.UNDECIDED;
        if (step instanceof Step.StandApart || step instanceof Step.SetAside || step instanceof Step.Refuse) {
            serving = Serving.APART;
        } else if (step instanceof Step.Wait wait && wait.obstacle() == Obstacle.NOT_ASKED) {
            serving = Serving.UNDECIDED;
        }
        boolean grows =
                step instanceof Step.StandApart apart && apart.meanwhile().isPresent();
        own.set(
                Fact.ADMITS,
                own.mode() == Mode.LIST && view.own().isCaughtUp() && (serving == Serving.SERVES || grows));
        boolean hasFailed = !failure.isEmpty() && !step.problem().isEmpty() && step.getClass() == lastKind;
        enforce(new Status(
                serving,
                hasFailed ? step.problem() + ": " + failure : step.problem(),
                serving == Serving.SERVES ? Advice.warning(view) : ""));
    }

    synchronized void standApart(String reason) {
        contradiction = reason;
        own.set(Fact.ADMITS, false);
        enforce(new Status(Serving.APART, reason, ""));
    }

    private void enforce(Status next) {
        Serving before = status.serving();
        boolean serves = next.serving() == Serving.SERVES;
        status = next;
        decided |= own.has(Fact.CAUGHT_UP) && next.serving() != Serving.UNDECIDED;
        pipeline.guard().suspend(next.serving() == Serving.APART || (own.has(Fact.CAUGHT_UP) && !serves));
        if (serves) {
            own.set(Fact.SERVED, true);
            own.set(Fact.WAS_READY, own.has(Fact.WAS_READY) || next.problem().isEmpty());
        } else if (next.serving() == Serving.APART && before != Serving.APART) {
            LOG.warn("this member serves no client: {}", next.problem());
        }
        if (serves != (before == Serving.SERVES)) {
            listener.serves(serves);
        }
    }
}
