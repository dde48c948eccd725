package dev.quoin.server.admission;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.quoin.api.status.Problem;
import dev.quoin.api.status.Problem.Code;
import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.admission.View.Mode;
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

    /** A learner that reaches no voter calls more often, so that a voter that returns without its data hears of it in time. */
    private static final long CUT_OFF_ROUND_MILLIS = 2 * TICK_MILLIS;

    private static final Logger LOG = LoggerFactory.getLogger(Rounds.class);

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final OwnState own;
    private final Actions actions;
    private final WaitLog log;

    private volatile Status status = new Status(
            false,
            false,
            false,
            Code.MEMBERSHIP.with(Obstacle.NOT_CAUGHT_UP.with().problem()),
            "");
    private CompletableFuture<?> round = completedFuture(null);
    private long roundNanos;
    private Class<?> lastStep = Step.class;
    private volatile String lastFailure = "";
    private boolean settled;
    private volatile boolean cutOff;
    private Step imposed = new Step.Serve();

    /** {@code decided} says that the member has caught up and has been judged since, and the text of {@code problem} why it is not ready. */
    record Status(boolean decided, boolean serves, boolean apart, Problem problem, String warning) {}

    Rounds(MemberContext member, RequestPipeline pipeline, OwnState own, Actions actions) {
        this.member = member;
        this.pipeline = pipeline;
        this.own = own;
        this.actions = actions;
        log = new WaitLog(member.clock(), problem -> LOG.warn("this member is not ready: {}", problem));
    }

    Status status() {
        return status;
    }

    void tick() {
        pipeline.timer().after(status.problem().text().isEmpty() && !cutOff ? ROUND_MILLIS : TICK_MILLIS, this::tick);
        check();
    }

    synchronized void caughtUp() {
        own.set(Fact.CAUGHT_UP, true);
        if (own.mode() == Mode.FLAGS) {
            enforce(new Step.Serve(), "");
        } else {
            // Leases must not expire on a member that may be apart.
            pipeline.guard().suspend(true);
            pipeline.timer().now(this::check);
        }
    }

    synchronized void standApart(String reason) {
        imposed = new Step.StandApart(reason, null);
        enforce(imposed, "");
    }

    private synchronized void check() {
        View view = own.view(Set.of());
        Step step = Planner.next(view);
        enforce(step, Advice.warning(view));
        log.waitingFor(status.problem().text());
        long now = member.clock().nanos();
        cutOff = view.mode() == Mode.LIST
                && view.own().self().learner()
                && view.voters(voter -> view.link(voter).connected()).isEmpty();
        long pause = cutOff ? CUT_OFF_ROUND_MILLIS : ROUND_MILLIS;
        boolean isDue = TimeUnit.NANOSECONDS.toMillis(now - roundNanos) > pause - TICK_MILLIS;
        boolean isNew = step.getClass() != lastStep || own.has(Fact.CAUGHT_UP) != own.has(Fact.ASKED_SINCE_CAUGHT_UP);
        if (round.isDone() && (isDue || isNew)) {
            roundNanos = now;
            settled &= step instanceof Step.Serve && view.own().admits() && isWhole(view);
            round = run(view)
                    .whenComplete((done, failure) -> lastFailure = failure == null ? "" : PeerSurvey.text(failure));
        }
    }

    private CompletableFuture<Void> run(View before) {
        Set<Fact> facts = EnumSet.noneOf(Fact.class);
        if (own.mode() == Mode.LIST && actions.findsForceRequest()) {
            facts.add(Fact.FORCE_REQUESTED);
        }
        boolean isInDoubt = !facts.isEmpty() || (before.own().leader() != 0 && Planner.isReportedRemoved(before));
        CompletableFuture<Void> read = isInDoubt ? actions.confirmQuorum() : completedFuture(null);
        return read.handle((done, failure) -> failure != null && facts.add(Fact.NO_QUORUM))
                .thenCompose(failed -> own.askCallers())
                .thenCompose(asked -> own.ask(settled && !isInDoubt ? List.of() : urlsToAsk(before)))
                .thenCompose(answers -> conclude(before, answers, facts));
    }

    /** With {@code --join}, the only question is who answers at a former URL of the member. */
    private List<String> urlsToAsk(View view) {
        ClusterMember self = view.own().self();
        if (own.mode() == Mode.LIST) {
            return own.allUrls();
        }
        boolean isReached = Addresses.isReached(view);
        return Addresses.urlsOf(
                view.members(each -> each.id() == self.id() && !isReached && !each.isAt(self.peerUrls())));
    }

    private synchronized CompletableFuture<Void> conclude(View before, List<Answer> answers, Set<Fact> facts) {
        own.answered(answers);
        // This must hold before the member's counters are read, since a write may be on its way otherwise.
        boolean isIdle = member.loop().leader() == 0 || pipeline.proposals().isIdle();
        if (isIdle && !status.serves() && !own.has(Fact.ADMITS)) {
            facts.add(Fact.QUIET);
        }
        View view = own.view(facts);
        Step step = Planner.next(view);
        enforce(step, Advice.warning(view));
        lastStep = step.getClass();
        List<PeerState> peers = view.states(Relation.SAME);
        settled |= isWhole(view)
                && peers.size() == view.own().members().size() - 1
                && peers.stream()
                        .allMatch(peer -> peer.listed().equals(view.own().listed()));
        own.endRound(status.apart() ? view.otherHistories() : List.of());
        boolean wasConnected =
                before.members(each -> before.link(each).connected()).size() > 1;
        if (wasConnected && !(step instanceof Step.Refuse || step instanceof Step.SetAside)) {
            own.set(Fact.JUST_RESTORED, false);
        }
        actions.keepUp(view);
        return actions.take(step);
    }

    /** Returns whether the members are the list, and all are connected voters. */
    private static boolean isWhole(View view) {
        PeerState own = view.own();
        int good = view.voters(
                        voter -> view.link(voter).connected() && own.listed().containsKey(voter.name()))
                .size();
        return good == own.members().size() && good == own.listed().size();
    }

    private static Code code(Step step) {
        boolean asksForVote = step instanceof Step.AskToJoin
                || step instanceof Step.AskAsClient
                || (step instanceof Step.Wait wait && wait.obstacle() == Obstacle.VOTERS_ABSENT);
        return asksForVote ? Code.UNPROMOTED : Code.MEMBERSHIP;
    }

    /** Lets the member serve and admit as far as a step allows. */
    private void enforce(Step planned, String warning) {
        Step step = imposed instanceof Step.Serve ? planned : imposed;
        if (step instanceof Step.Stop || step instanceof Step.Force || step instanceof Step.DropForce) {
            return;
        }
        boolean caughtUp = own.has(Fact.CAUGHT_UP);
        boolean apart = step instanceof Step.StandApart || step instanceof Step.SetAside || step instanceof Step.Refuse;
        boolean asks = step instanceof Step.Wait wait && wait.obstacle() == Obstacle.NOT_ASKED;
        boolean serves = caughtUp && !apart && !asks;
        boolean grows = caughtUp && step instanceof Step.StandApart standing && standing.meanwhile() != null;
        boolean hasFailed = step.getClass() == lastStep && !step.problem().isEmpty() && !lastFailure.isEmpty();
        String problem = hasFailed ? step.problem() + ": " + lastFailure : step.problem();
        Status before = status;
        status = new Status(
                before.decided() || (caughtUp && !asks),
                serves,
                apart,
                code(step).with(problem),
                serves ? warning : "");
        pipeline.guard().suspend(apart || asks);
        own.set(Fact.ADMITS, own.mode() == Mode.LIST && (serves || grows));
        own.set(Fact.HAS_SERVED, own.has(Fact.HAS_SERVED) || serves);
        own.set(Fact.WAS_READY, own.has(Fact.WAS_READY) || problem.isEmpty());
        if (apart && !before.apart()) {
            LOG.warn("this member serves no client: {}", problem);
        }
        if (serves != before.serves()) {
            actions.listener().serves(serves);
        }
    }
}
