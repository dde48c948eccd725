package dev.quoin.server;

import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.ReadState;
import dev.quoin.api.raft.SoftState;
import dev.quoin.server.apply.EntryApplier;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.InvalidDowngradeException;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.raft.RaftListener;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the events of Raft and of the applier on to waiting requests, the lessor and the {@link Observer}. */
final class MemberEvents implements RaftListener, EntryApplier.ApplyEvents {

    private static final Logger LOG = LoggerFactory.getLogger(MemberEvents.class);

    private static final String REMOVED = "the member has been permanently removed from the cluster";

    /** How long a removed member keeps running, as in etcd. */
    private static final long REMOVED_STOPS_AFTER_MILLIS = 1_000;

    private final Observer observer;
    private final Headers headers;
    private final ReplicatedState state;
    private final Consensus consensus;
    private final Services services;
    private final Runnable caughtUp;
    private final Counter leaderChanges;
    private final ElectionLog elections;
    private final AtomicBoolean removed = new AtomicBoolean();
    private final AtomicBoolean dead = new AtomicBoolean();
    private volatile boolean ready;
    private long leader;

    /** The term in which the attributes were last proposed. Touched only by the apply thread. */
    private long publicationTerm = -1;

    /** This member was removed from its cluster. */
    static final class RemovedException extends Exception {
        private static final long serialVersionUID = 1L;

        RemovedException(String message) {
            super(message);
        }
    }

    /** Receives the life-cycle events of one run; {@link MemberSupervisor} implements it. */
    interface Observer {

        /** The data directory is open. The cluster version is the empty string if there is none yet. */
        default void identified(EtcdRelease release, String clusterVersion) {}

        /** The member serves. */
        void ready();

        /** The member no longer serves, until the next {@link #ready}. */
        default void apart() {}

        /** The member was removed from its cluster. It stops a second later, unless it joins again. */
        default void removed(String reason) {}

        /** The member must stop. Called on any of its threads. */
        void fatal(Throwable cause);

        /** The data directory holds a database that is imported at the next start. Called repeatedly. */
        default void restartRequired() {}

        /** The member has to close all its files, and open its data directory anew. */
        default void reopen() {}
    }

    MemberEvents(
            Observer observer,
            Headers headers,
            ReplicatedState state,
            Consensus consensus,
            Services services,
            Runnable caughtUp,
            Meters meters) {
        this.observer = observer;
        this.headers = headers;
        this.elections = new ElectionLog(headers.memberId(), LOG::info);
        this.state = state;
        this.consensus = consensus;
        this.services = services;
        this.caughtUp = caughtUp;
        this.leaderChanges =
                meters.counter("etcd_server_leader_changes_seen_total", "The number of leader changes seen.");
    }

    @Override
    public void leadership(SoftState soft, long term) {
        boolean here = soft.leader() == headers.memberId();
        elections.changed(soft, term);
        boolean another = soft.leader() != 0 && soft.leader() != leader;
        leader = soft.leader();
        services.v2().recordLeader(leader);
        if (!here) {
            services.leases().demote();
        }
        if (another) {
            leaderChanges.increment();
            if (here) {
                services.pipeline().elected();
            }
            services.leaderChanged();
        }
        if (soft.leader() != 0) {
            services.pipeline().proposals().leaderChanged();
            consensus.loop().betweenApplies(this::publish);
        }
    }

    @Override
    public void confirmed(ReadState read) {
        services.pipeline().reads().confirmed(read);
    }

    @Override
    public boolean logIsOutdated() {
        return services.automatic().logIsOutdated();
    }

    @Override
    public void fatal(String what, Throwable cause) {
        if (dead.compareAndSet(false, true)) {
            LOG.atError().setCause(cause).log(what);
            observer.fatal(cause);
        }
    }

    @Override
    public void termBegan(long term) {
        // Only an entry of this member's own term promotes the lessor: after an earlier leader's entry, that leader's
        // revocations may still be unapplied. A dropped conf change is also an empty entry, so this method may be
        // called twice in a term.
        boolean leads = consensus.loop().leading() && term == consensus.loop().term();
        if (leads && services.leases().promote(term)) {
            services.cluster().monitorVersion();
        }
        services.leaderChanged();
    }

    @Override
    public void applied(long index, long term, ConfState confState) {
        if (state.membership().versions().takeSnapshotRequest()) {
            consensus.snapshots().cutLog();
        }
        consensus.snapshots().applied(index, term, confState);
        publish();
    }

    @Override
    public void removed() {
        if (!removed.compareAndSet(false, true)) {
            return;
        }
        LOG.atWarn()
                .addKeyValue("local-member-id", MemberIds.hex(headers.memberId()))
                .addKeyValue("error", REMOVED)
                .log("server error");
        LOG.warn("data-dir used by this member must be removed");
        observer.removed(REMOVED);
        // If this member leads, the delay lets the followers learn that its removal is committed.
        services.pipeline()
                .timer()
                .after(
                        REMOVED_STOPS_AFTER_MILLIS,
                        () -> services.automatic().afterRemoval(() -> observer.fatal(new RemovedException(REMOVED))));
    }

    @Override
    public void quotaExceeded(Runnable answer) {
        services.pipeline().noSpace().raiseThen(answer);
    }

    /**
     * Whether the member has caught up. The backend and the commit index are written late, so the state on disk may be older than
     * what was acknowledged. Only an entry proposed since this start, once applied, proves that the member has caught up.
     */
    boolean ready() {
        return ready;
    }

    /**
     * Publishes this member's attributes as soon as the leader is in the applied membership. Before that the transport
     * has no route to the leader, and the proposal would be lost until it times out. It may also be lost with a
     * leader, so it is repeated in each term until the member is ready. The apply thread.
     */
    private void publish() {
        long term = consensus.loop().term();
        if (!ready
                && term != publicationTerm
                && state.membership().member(consensus.loop().leader()) != null) {
            publicationTerm = term;
            services.cluster().publish(this::published);
        }
    }

    private void published() {
        try {
            state.checks().checkCaughtUp(state.membership().versions(), state.tree());
        } catch (InvalidDowngradeException e) {
            fatal("the cluster version is above this member's", e);
            return;
        } catch (IOException e) {
            fatal("the cluster has data that this member's settings do not allow", e);
            return;
        }
        services.cluster().whenRevisionDecided(this::serve);
    }

    private void serve() {
        caughtUp.run();
        services.kv().caughtUp(services.automatic().isFoundedFromList());
        ready = true;
        services.cluster().monitorVersion();
        services.automatic().caughtUp();
    }
}
