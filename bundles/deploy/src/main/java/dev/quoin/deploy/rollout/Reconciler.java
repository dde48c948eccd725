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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings one member into line with the cluster's deployment. One thread calls it; any thread may read {@link
 * #progress}.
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
    private final boolean optional;
    private final TurnWatch turns = new TurnWatch();

    private volatile Progress progress = Progress.NONE;
    /** The change in progress, while this member has the turn. */
    private volatile @Nullable LocalChange change;

    private @Nullable View lastView;
    private boolean serves;
    private String activity = "";
    private String configurationProblem = "";
    private Setback setback = new Setback();
    /** Describes the end of the last process during a change, until that has been dealt with. */
    private String death = "";

    private boolean stuckInReturn;
    private boolean undoesRollback;
    private MemberTrial trial;
    private long lastActive;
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
        this.optional = optional;
        trial = new MemberTrial(store.get(), documents.current());
        nextPoll = millis.getAsLong();
        lastActive = nextPoll;
    }

    public Progress progress() {
        return progress;
    }

    /** Restores the configurations from the member's own copy. The launcher has restored the bundles. */
    public void start() {
        Restart restart = new Restart(store.get(), installation.process());
        death = restart.wasInterrupted() ? restart.interruptionReason() : "";
        restoreConfigurations();
    }

    private void restoreConfigurations() {
        try {
            new Restart(store.get(), installation.process()).configure(installation);
            configurationProblem = "";
        } catch (DeployException e) {
            configurationProblem = e.reason();
        }
        publish();
    }

    /** Makes one step, and returns whether the next one should follow at once. */
    public boolean tick() throws IOException {
        LocalChange running = change;
        try {
            if (running == null) {
                return plan();
            }
            if (running.isAbandoned()) {
                change = null;
            } else {
                step(running);
            }
            return true;
        } catch (DeployException e) {
            if (running != null && running.isAbandoned()) {
                change = null;
            } else {
                fail(e.reason());
            }
            return true;
        } finally {
            lastActive = running == null ? lastActive : millis.getAsLong();
            publish();
        }
    }

    private void step(LocalChange running) throws DeployException, IOException {
        LocalChange.Result result = running.step();
        if (result == LocalChange.Result.DONE) {
            LOG.info(
                    store.get().outcome() == Outcome.FAILED
                            ? "returned from deployment {}"
                            : "this member runs deployment {}",
                    documents.current().serial());
            change = null;
            trial = new MemberTrial(running);
            configurationProblem = "";
            reset();
            installation.hold(List.of());
        } else if (result == LocalChange.Result.HELD_BACK) {
            serves = true;
            block(
                    Setback.Cause.QUORUM,
                    "the rest of the change restarts the member, so it is " + RolloutPlanner.NO_QUORUM);
        }
    }

    /** Ends the change in progress if a rollback or a failure has overtaken it. A second thread calls this, since steps block. */
    public void reviewChange() throws DeployException, IOException {
        LocalChange running = change;
        if (running != null && documents.hasOvertaken(progress)) {
            running.abandon();
        }
    }

    /** Returns whether the rollout has ended and this member has done its part. */
    public boolean isSettled() {
        return store.get().outcome() != Outcome.ROLLING && phase() == Phase.DONE;
    }

    private boolean plan() throws DeployException, IOException {
        if (!configurationProblem.isEmpty()) {
            restoreConfigurations();
        }
        if (!death.isEmpty()) {
            recover();
        }
        // This is shown for as long as the member cannot read the keys.
        activity = lastView == null ? "the member is starting" : activity;
        View view = cluster.view();
        lastActive = millis.getAsLong();
        setback.expire(lastActive);
        if (!serves
                && isSettled()
                && store.get().joined()
                && documents.isStored(view)
                && documents.obstacle().isEmpty()) {
            // The member's own copy is current, so it need not wait for any peer.
            serves = true;
            publish();
        }
        if (serves && isSettled() && view.equals(lastView) && millis.getAsLong() < nextPoll) {
            return false;
        }
        List<Peer> others = cluster.others(documents.current().members());
        lastView = view;
        boolean heard =
                others.stream().allMatch(Peer::learner) || others.stream().anyMatch(Peer::isUp);
        if (!heard && !store.get().joined()) {
            activity = "waiting for an answer from another member";
            return false;
        }
        long serial = documents.current().serial();
        if (documents.update(view, others)) {
            reset();
            trial = new MemberTrial(store.get(), documents.current());
            if (documents.current().serial() == serial) {
                // A verified copy has replaced one that was edited.
                restoreConfigurations();
            }
        }
        publish();
        if (planner(view, others).next() instanceof RolloutPlanner.Conclude end) {
            conclude(end.outcome(), end.failure());
            return true;
        }
        // A member that holds its clients may change out of turn, so it first admits them if it can.
        admitClients(view);
        RolloutPlanner planner = planner(view, others);
        trial.review(planner);
        RolloutPlanner.Action action = planner.next();
        if (action instanceof RolloutPlanner.TakeTurn turn) {
            undoesRollback = planner.failureUndoesRollback();
            return takeTurn(view, turn.rollout(), planner.mayRestart());
        }
        activity = action instanceof RolloutPlanner.Wait wait ? wait.reason() : "";
        boolean idle = new KeyUpkeep(store, cluster, documents).run(view, planner, millis.getAsLong());
        nextPoll = millis.getAsLong() + (idle ? IDLE_POLL_MILLIS : 0);
        return false;
    }

    private RolloutPlanner planner(View view, List<Peer> others) {
        Peer self = new Peer(view.id(), view.name(), view.learner(), Peer.Contact.FOLLOWS, progress);
        Deployment deployment = documents.current();
        TurnWatch.Findings findings = turns.observe(self, others, view.rollout(), deployment, millis.getAsLong());
        return new RolloutPlanner(self, others, view.leader(), deployment.members(), view.rollout(), findings);
    }

    /** Draws the consequence of the last process's end during a change. A return just goes on. */
    private void recover() throws IOException {
        LocalState state = store.get();
        LocalState.Turn turn = state.intent().turn();
        if (turn.serial() == documents.current().serial()
                && !documents.current().isReturn(state.outcome())) {
            if (state.outcome() == Outcome.ROLLING && !turn.judge().isEmpty()) {
                conclude(Outcome.FAILED, turn.judge() + ": " + death);
            } else if (!state.intent().step().isEmpty()) {
                block(Setback.Cause.DEATH, death);
            }
        }
        death = "";
    }

    private boolean takeTurn(View view, Rollout turn, boolean mayRestart) throws DeployException, IOException {
        if (!documents.unverified().isEmpty()) {
            throw new DeployException(documents.unverified());
        }
        LocalChange next = newChange();
        cluster.fetch(installation.inventory().applicable(next.target()), this::report);
        if (!cluster.replace(view, turn)) {
            return false;
        }
        activity = "";
        next.begin(view, mayRestart);
        change = next;
        return true;
    }

    private LocalChange newChange() {
        return new LocalChange(documents.current(), store, installation, this::report, hold -> {
            serves = !hold;
            publish();
        });
    }

    private void admitClients(View view) throws IOException {
        LocalState state = store.get();
        Deployment deployment = documents.current();
        // The key is not trusted, but it may delay a member that is starting until a peer confirms the outcome.
        boolean complete = state.outcome() == Outcome.COMPLETE
                || (view.rollout().outcome() == Outcome.COMPLETE
                        && view.rollout().digest().equals(progress.digest()));
        if (state.mayServe(deployment, complete) && documents.obstacle().isEmpty()) {
            if (!state.joined()) {
                store.save(state.joining());
            }
            serves = true;
            publish();
        }
    }

    private void conclude(Outcome outcome, String failure) throws IOException {
        boolean heldBack = setback.awaitsQuorum();
        trial.end();
        store.save(store.get().concluding(outcome, failure).at(""));
        reset();
        if (outcome == Outcome.FAILED) {
            LOG.warn(
                    "deployment {} failed, and is rolled back: {}",
                    documents.current().serial(),
                    failure);
        } else {
            LOG.info(
                    "the rollout of deployment {} is complete",
                    documents.current().serial());
            serves &=
                    heldBack || store.get().running().equals(documents.current().content());
        }
    }

    private void fail(String reason) throws IOException {
        boolean hadTurn = change != null;
        change = null;
        View view = Objects.requireNonNull(lastView);
        Deployment deployment = documents.current();
        // A plugin that hangs must not fail the return from it.
        boolean stuck = deployment.isReturn(store.get().outcome())
                && !installation.stuck().isEmpty();
        stuckInReturn |= stuck && hadTurn;
        boolean decides = !stuck && (undoesRollback || deployment.purpose() != Deployment.Purpose.ROLLBACK);
        // A member that came later may only not have heard yet that the rollout is complete.
        if (store.get().outcome() == Outcome.ROLLING && deployment.members().contains(view.id()) && decides) {
            conclude(Outcome.FAILED, view.name() + ": " + reason);
            publish();
            if (hadTurn) {
                // The failure may have stopped the member, so the return cannot depend on reading the keys.
                returnAtOnce(view);
            }
        } else {
            block(hadTurn ? Setback.Cause.CHANGE : Setback.Cause.PREPARATION, reason);
        }
    }

    private void block(Setback.Cause cause, String reason) throws IOException {
        change = null;
        setback.record(documents.current().serial(), cause, reason, millis.getAsLong());
        installation.hold(List.of());
        if (!store.get().intent().step().isEmpty()) {
            store.save(store.get().at(""));
        }
    }

    private void returnAtOnce(View view) throws IOException {
        try {
            LocalChange back = newChange();
            cluster.fetch(installation.inventory().applicable(back.target()), this::report);
            back.begin(view, true);
            change = back;
        } catch (DeployException e) {
            fail(e.reason());
        }
    }

    private void reset() {
        activity = "";
        setback = new Setback();
        nextPoll = millis.getAsLong();
    }

    private Phase phase() {
        LocalState state = store.get();
        Deployment deployment = documents.current();
        // The others must not wait for a member that cannot go on, because it does not serve or a plugin hangs.
        boolean late = millis.getAsLong() - lastActive > 2 * deployment.trial().stepMillis();
        boolean stalled = state.intent().open()
                && change == null
                && (late || !installation.stuck().isEmpty());
        return setback.blocks() || stalled ? Phase.BLOCKED : state.phase(deployment);
    }

    private void report(String text) {
        activity = text;
        publish();
    }

    private String obstacle(String problem) {
        return Stream.of(
                        documents.obstacle(), configurationProblem, installation.stuck(), change == null ? problem : "")
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }

    private void publish() {
        LocalState state = store.get();
        String obstacle = obstacle(setback.reason());
        String shown = obstacle(setback.publicReason());
        stuckInReturn &= !installation.stuck().isEmpty();
        boolean holds = !optional && !(serves && configurationProblem.isEmpty());
        List<String> required = optional ? List.of() : state.requiredFilters();
        String reason = "the member does not run the cluster's deployment yet" + (shown.isEmpty() ? "" : ": " + shown);
        installation.gate(holds ? reason : "", required, state.running().hasPlugins());
        Phase phase = phase();
        boolean awaitsQuorum = setback.awaitsQuorum() && obstacle("").isEmpty();
        progress = new Progress(
                documents.digest(),
                documents.current().serial(),
                state.outcome(),
                state.failure(),
 phase,
                obstacle.isEmpty() ? activity : obstacle,
                holds,
                state.joined(),
                documents.refused(),
                true,
                trial.requests(),
                stuckInReturn,
                trial.isOpen(),
 phase == Phase.BLOCKED && !stuckInReturn && !awaitsQuorum);
    }
}
