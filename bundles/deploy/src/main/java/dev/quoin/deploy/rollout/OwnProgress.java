package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.Progress.Phase;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * What this member tells its peers and its clients about its deployment. The {@link Reconciler} notes here what happens, and then
 * calls {@link #publish}. Only {@link #get} is thread-safe.
 */
final class OwnProgress {
    private final StateStore store;
    private final Installation installation;
    private final Documents documents;
    private final LongSupplier millis;
    private final boolean optional;
    private volatile Progress published = Progress.NONE;

    /** Whether the member runs what lets it serve clients. */
    boolean mayServe;

    /** What the member is doing or waiting for. */
    String activity = "";

    /** Why the member could not restore its configurations after a start, or the empty string. */
    String configurationProblem = "";

    /** Why the last attempt has failed, and when the next one is due. */
    Setback setback = new Setback();

    /** Whether a plugin hung when the member took it back. */
    boolean stuckInReturn;

    /** The time at which the member last read the keys or ended a step. */
    long lastActive;

    /** @param optional whether the member serves clients even if it lacks the deployment */
    OwnProgress(
            StateStore store, Installation installation, Documents documents, LongSupplier millis, boolean optional) {
        this.store = store;
        this.installation = installation;
        this.documents = documents;
        this.millis = millis;
        this.optional = optional;
        lastActive = millis.getAsLong();
    }

    Progress get() {
        return published;
    }

    /** @param changing whether a change is in progress */
    Phase phase(boolean changing) {
        LocalState state = store.get();
        Deployment deployment = documents.current();
        // The others must not wait for a member that cannot go on, because it does not serve or a plugin hangs.
        boolean late = millis.getAsLong() - lastActive > 2 * deployment.trial().stepMillis();
        boolean stalled = state.intent().open() && !changing && (late || !stuck().isEmpty());
        return setback.blocks() || stalled ? Phase.BLOCKED : state.phase(deployment);
    }

    /** Opens or closes the gate for clients, and renews the report for the peers. */
    void publish(boolean changing, FinishedTurn turn) {
        LocalState state = store.get();
        String lasting = firstOf(documents.obstacle(), configurationProblem, stuck());
        boolean holdsClients = !optional && !(mayServe && configurationProblem.isEmpty());
        // While the member tries again, the reason for its last failure is out of date.
        String publicReason = firstOf(lasting, changing ? "" : setback.publicReason());
        String waitingFor = "the member does not run the cluster's deployment yet"
                + (publicReason.isEmpty() ? "" : ": " + publicReason);
        installation
                .gate()
                .demand(
                        holdsClients ? waitingFor : "",
                        optional ? List.of() : state.requiredFilters(),
                        state.running().hasPlugins());

        // The plugin may have returned by now.
        stuckInReturn &= !stuck().isEmpty();
        Phase phase = phase(changing);
        boolean awaitsQuorum = setback.awaitsQuorum() && lasting.isEmpty();
        published = new Progress(
                documents.digest(),
                documents.current().serial(),
                state.outcome(),
                state.failure(),
                phase,
                firstOf(lasting, changing ? "" : setback.reason(), activity),
                holdsClients,
                state.joined(),
                documents.refused(),
                /* makesTrials= */ true,
                turn.requests(),
                stuckInReturn,
                turn.isOnTrial(),
                /* changeFailed= */ phase == Phase.BLOCKED && !stuckInReturn && !awaitsQuorum);
    }

    private String stuck() {
        return installation.bundles().stuck();
    }

    private static String firstOf(String... reasons) {
        return Stream.of(reasons).filter(text -> !text.isEmpty()).findFirst().orElse("");
    }
}
