package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.Progress.Phase;
import dev.quoin.deploy.plan.Rollout;
import dev.quoin.deploy.plan.RolloutPlanner;
import dev.quoin.deploy.plan.TurnWatch;
import dev.quoin.deploy.rollout.ClusterAccess.View;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings one member into line with the cluster's deployment. Each {@link #tick} either makes one step of the change in progress, or
 * reads the keys, asks the peers, and does what {@link RolloutPlanner} decides. One thread calls it, except where a method says
 * otherwise.
 *
 * <p>A member that lacks the deployment replicates and votes, and serves the v2 API, which no filter sees. It applies
 * the deployment even if another member is down. If it cannot run the deployment, it tries again with a growing delay,
 * and the others stay as they are.
 */
public final class Reconciler {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
    private static final long IDLE_POLL_MILLIS = 10_000;

    private final StateStore store;
    private final ClusterAccess cluster;
    private final Installation installation;
    private final Documents documents;
    private final LongSupplier millis;
    private final OwnProgress own;
    private final KeyWriter keys;
    private final TurnWatch turns = new TurnWatch();

    /** The change in progress, while this member has the turn. */
    private volatile @Nullable LocalChange change;

    private FinishedTurn finishedTurn;
    private @Nullable View lastView;

    /** Describes how the last process ended during a change, until that has been dealt with. */
    private String interruption = "";

    /** Whether a failure in this member's turn would make most voters fail at a rollback, as of the beginning of that turn. */
    private boolean failureUndoesRollback;

    /** The time at which an idle member next asks its peers. */
    private long nextPoll;

    /**
     * Creates a reconciler, which does nothing until {@link #start}.
     *
     * @param millis a monotonic clock
     * @param optional whether the member serves clients even if it lacks the deployment
     */
    public Reconciler(
            StateStore store,
            ClusterAccess cluster,
            Installation installation,
            Documents documents,
            LongSupplier millis,
            boolean optional) {
        this.store = store;
        this.cluster = cluster;
        this.installation = installation;
        this.documents = documents;
        this.millis = millis;
        own = new OwnProgress(store, installation, documents, millis, optional);
        keys = new KeyWriter(store, cluster, documents);
        finishedTurn = new FinishedTurn(store.get(), documents.current());
        nextPoll = millis.getAsLong();
    }

    /** Returns where this member stands. Any thread may call it. */
    public Progress progress() {
        return own.get();
    }

    /** Returns whether the rollout has ended and this member has done its part. */
    public boolean isSettled() {
        return store.get().outcome() != Outcome.ROLLING && own.phase(change != null) == Phase.DONE;
    }

    /** Restores the configurations from the member's own copy. The launcher has restored the bundles. */
    public void start() {
        Restart restart = new Restart(store.get(), installation.bundles().processId());
        interruption = restart.wasInterrupted() ? restart.interruptionReason() : "";
        restoreConfigurations();
    }

    private void restoreConfigurations() {
        try {
            new Restart(store.get(), installation.bundles().processId()).configure(installation.configurations());
            own.configurationProblem = "";
        } catch (DeployException e) {
            own.configurationProblem = e.reason();
        }
        publish();
    }

    /** Makes one step, and returns whether the next one should follow at once. */
    public boolean tick() throws IOException {
        LocalChange running = change;
        try {
            if (running == null) {
                return decide();
            } else if (running.isAbandoned()) {
                change = null;
            } else {
                continueChange(running);
            }
            return true;
        } catch (DeployException e) {
            if (running != null && running.isAbandoned()) {
                // The step was cut short on purpose, so its failure says nothing about the deployment.
                change = null;
            } else {
                fail(e.reason());
            }
            return true;
        } finally {
            if (running != null) {
                own.lastActive = millis.getAsLong();
            }
            publish();
        }
    }

    /** Ends the change in progress if a rollback or a failure has overtaken it. A second thread calls this, since steps block. */
    public void abandonIfOvertaken() throws DeployException, IOException {
        LocalChange running = change;
        if (running != null && documents.hasOvertaken(progress())) {
            running.abandon();
        }
    }

    private void continueChange(LocalChange running) throws DeployException, IOException {
        LocalChange.Result result = running.step();
        if (result == LocalChange.Result.DONE) {
            LOG.info(
                    store.get().outcome() == Outcome.FAILED
                            ? "returned from deployment {}"
                            : "this member runs deployment {}",
                    documents.current().serial());
            change = null;
            finishedTurn = new FinishedTurn(running);
            own.configurationProblem = "";
            startAfresh();
            installation.gate().holdFilters(List.of());
        } else if (result == LocalChange.Result.HELD_BACK) {
            // The cluster needs this member for its quorum, so it serves with the part of the return that it could
            // make.
            own.mayServe = true;
            block(
                    Setback.Cause.QUORUM,
                    "the rest of the change restarts the member, so it is " + RolloutPlanner.NO_QUORUM);
        }
    }

    /** Looks at the cluster while no change is in progress, and returns whether the next step should follow at once. */
    private boolean decide() throws DeployException, IOException {
        if (!own.configurationProblem.isEmpty()) {
            restoreConfigurations();
        }
        if (!interruption.isEmpty()) {
            judgeInterruptedChange();
        }
        if (lastView == null) {
            // This is shown for as long as the member cannot read the keys.
            own.activity = "the member is starting";
        }
        View view = cluster.view();
        own.lastActive = millis.getAsLong();
        own.setback.expire(own.lastActive);
        if (!own.mayServe && hasCurrentCopy(view)) {
            own.mayServe = true;
            publish();
        }
        if (own.mayServe && isSettled() && view.equals(lastView) && millis.getAsLong() < nextPoll) {
            return false;
        }
        List<Peer> others = cluster.others(documents.current().members());
        lastView = view;
        boolean heard =
                others.stream().allMatch(Peer::learner) || others.stream().anyMatch(Peer::isUp);
        if (!heard && !store.get().joined()) {
            // A client may have deleted the key, so a new member does not take its word for what the cluster runs.
            own.activity = "waiting for an answer from another member";
            return false;
        }
        acceptNewerDocument(view, others);
        return followPlanner(view, others);
    }

    /** Returns whether the member runs the document that the key holds, so that it can serve without asking any peer. */
    private boolean hasCurrentCopy(View view) {
        return isSettled()
                && store.get().joined()
                && documents.isStored(view)
                && documents.obstacle().isEmpty();
    }

    private void acceptNewerDocument(View view, List<Peer> others) throws IOException {
        long serial = documents.current().serial();
        if (documents.update(view, others)) {
            startAfresh();
            finishedTurn = new FinishedTurn(store.get(), documents.current());
            if (documents.current().serial() == serial) {
                // A verified copy has replaced one that was edited.
                restoreConfigurations();
            }
        }
        publish();
    }

    private boolean followPlanner(View view, List<Peer> others) throws DeployException, IOException {
        if (planner(view, others).next() instanceof RolloutPlanner.Conclude end) {
            conclude(end.outcome(), end.failure());
            return true;
        }
        // A member that holds its clients may change out of turn, so it first admits them if it can, and plans again.
        admitClients(view);
        RolloutPlanner planner = planner(view, others);
        finishedTurn.review(planner);
        RolloutPlanner.Action action = planner.next();
        if (action instanceof RolloutPlanner.TakeTurn turn) {
            failureUndoesRollback = planner.failureUndoesRollback();
            return takeTurn(view, turn.rollout(), planner.mayRestart());
        }
        own.activity = action instanceof RolloutPlanner.Wait wait ? wait.reason() : "";
        boolean idle = keys.update(view, planner, millis.getAsLong());
        nextPoll = millis.getAsLong() + (idle ? IDLE_POLL_MILLIS : 0);
        return false;
    }

    private RolloutPlanner planner(View view, List<Peer> others) {
        Peer self = new Peer(view.id(), view.name(), view.learner(), Peer.Contact.FOLLOWS, progress());
        Deployment deployment = documents.current();
        TurnWatch.Findings findings = turns.observe(self, others, view.rollout(), deployment, millis.getAsLong());
        return new RolloutPlanner(self, others, view.leader(), deployment.members(), view.rollout(), findings);
    }

    /** The new code may have ended the last process, so its change has failed. A return to earlier code just goes on. */
    private void judgeInterruptedChange() throws IOException {
        LocalState state = store.get();
        LocalState.Turn turn = state.intent().turn();
        if (turn.serial() == documents.current().serial()
                && !documents.current().isReturn(state.outcome())) {
            if (state.outcome() == Outcome.ROLLING && turn.decidesRollout()) {
                conclude(Outcome.FAILED, turn.judge() + ": " + interruption);
            } else if (!state.intent().step().isEmpty()) {
                block(Setback.Cause.PROCESS_EXIT, interruption);
            }
        }
        interruption = "";
    }

    /** Begins this member's change, and returns false if another member has taken the turn first. */
    private boolean takeTurn(View view, Rollout turn, boolean mayRestart) throws DeployException, IOException {
        if (!documents.unverified().isEmpty()) {
            throw new DeployException(documents.unverified());
        }
        LocalChange next = prepareChange();
        if (!cluster.replace(view, turn)) {
            return false;
        }
        own.activity = "";
        next.begin(view, mayRestart);
        change = next;
        return true;
    }

    /** Creates a change, and fetches its jars. */
    private LocalChange prepareChange() throws DeployException, IOException {
        LocalChange next = new LocalChange(documents.current(), store, installation, this::report, hold -> {
            own.mayServe = !hold;
            publish();
        });
        cluster.fetch(installation.bundles().inventory().applicable(next.target()), this::report);
        return next;
    }

    private void admitClients(View view) throws IOException {
        LocalState state = store.get();
        // The key is not trusted, but it may delay a member that is starting until a peer confirms the outcome.
        boolean complete = state.outcome() == Outcome.COMPLETE
                || (view.rollout().outcome() == Outcome.COMPLETE
                        && view.rollout().digest().equals(progress().digest()));
        if (state.mayServe(documents.current(), complete)
                && documents.obstacle().isEmpty()) {
            if (!state.joined()) {
                store.save(state.joining());
            }
            own.mayServe = true;
            publish();
        }
    }

    /** Records how the rollout has ended. */
    private void conclude(Outcome outcome, String failure) throws IOException {
        Deployment deployment = documents.current();
        boolean heldBack = own.setback.awaitsQuorum();
        finishedTurn.endTrial();
        store.save(store.get().concluding(outcome, failure).withStep(""));
        startAfresh();
        if (outcome == Outcome.FAILED) {
            LOG.warn("deployment {} failed, and is rolled back: {}", deployment.serial(), failure);
        } else {
            LOG.info("the rollout of deployment {} is complete", deployment.serial());
            // A member that the rollout has left behind stops serving, unless the cluster needs it for its quorum.
            own.mayServe &= heldBack || store.get().running().equals(deployment.content());
        }
    }

    /** Deals with a failure on this member: it either fails the whole rollout, or blocks only this member. */
    private void fail(String reason) throws IOException {
        boolean hadTurn = change != null;
        change = null;
        View view = Objects.requireNonNull(lastView);
        Deployment deployment = documents.current();
        // A plugin that hangs must not fail the return from it.
        boolean stuck = deployment.isReturn(store.get().outcome())
                && !installation.bundles().stuck().isEmpty();
        own.stuckInReturn |= stuck && hadTurn;
        boolean decides = !stuck && (failureUndoesRollback || deployment.purpose() != Deployment.Purpose.ROLLBACK);
        // A member that has joined since the check cannot fail the rollout, which may be complete without its knowing.
        if (store.get().outcome() == Outcome.ROLLING && deployment.members().contains(view.id()) && decides) {
            conclude(Outcome.FAILED, view.name() + ": " + reason);
            publish();
            if (hadTurn) {
                returnAtOnce(view);
            }
        } else {
            block(hadTurn ? Setback.Cause.CHANGE : Setback.Cause.PREPARATION, reason);
        }
    }

    /** The failure may have stopped the member, so its return cannot depend on reading the keys. */
    private void returnAtOnce(View view) throws IOException {
        try {
            LocalChange back = prepareChange();
            back.begin(view, true);
            change = back;
        } catch (DeployException e) {
            fail(e.reason());
        }
    }

    /** Leaves the change until a later attempt, for which the other members do not wait. */
    private void block(Setback.Cause cause, String reason) throws IOException {
        change = null;
        own.setback.record(documents.current().serial(), cause, reason, millis.getAsLong());
        installation.gate().holdFilters(List.of());
        if (!store.get().intent().step().isEmpty()) {
            store.save(store.get().withStep(""));
        }
    }

    /** Forgets earlier failures and their delays, and has the next step ask the peers. */
    private void startAfresh() {
        own.activity = "";
        own.setback = new Setback();
        nextPoll = millis.getAsLong();
    }

    private void report(String activity) {
        own.activity = activity;
        publish();
    }

    private void publish() {
        own.publish(change != null, finishedTurn);
    }
}
