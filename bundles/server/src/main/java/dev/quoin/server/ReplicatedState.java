package dev.quoin.server;

import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.AuthStores;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.jvm.MemberJvm;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccStores;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.access.login.ExternalLogins;
import dev.quoin.server.access.policy.AbsentAuthStore;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.apply.AppliedHashes;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.HeapLimit;
import dev.quoin.server.apply.Quota;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.RemoteCluster;
import dev.quoin.server.bootstrap.StateChecks;
import dev.quoin.server.config.LevelSettings;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.providers.Holdings;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.snapshot.CurrentState;
import dev.quoin.server.snapshot.State;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state that entries change, with the applied index. The apply thread writes it; any thread reads. */
record ReplicatedState(
        CurrentState current,
        Membership membership,
        Alarms alarms,
        Authorizer authorizer,
        AppliedIndex applied,
        AppliedHashes hashes,
        StateChecks checks)
        implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedState.class);

    static ReplicatedState open(
            Booted booted,
            MemberDependencies dependencies,
            MvccOptions options,
            MemberOptions member,
            StateChecks checks)
            throws IOException {
        AuthOptions flags = member.auth();
        ExternalLogins logins = new ExternalLogins(
                dependencies.authenticators(),
                member.authenticatorAllowRoot(),
                dependencies.clock()::wallMillis,
                MemoryBudget.PROCESS);
        logins.passwordless().load(booted.store());
        AuthStores installed = dependencies.auth();
        AuthStore auth =
                installed == null ? AbsentAuthStore.open(booted.store()) : installed.open(booted.store(), flags);
        return SafeCaller.closeOnFailure(
                auth,
                () -> open(booted, dependencies.keyValues(), options, auth, logins, flags.clientCertAuth(), checks));
    }

    private static ReplicatedState open(
            Booted booted,
            MvccStores stores,
            MvccOptions options,
            AuthStore auth,
            ExternalLogins logins,
            boolean clientCertAuth,
            StateChecks checks)
            throws IOException {
        MvccStore keyValues = booted.imported() != null ? booted.imported() : stores.open(booted.store(), options);
        CurrentState current = new CurrentState(new State(booted.store(), booted.tree(), keyValues));
        Membership membership = new Membership(() -> current.get().tree());
        membership.recoverStored(booted.store());
        Alarms alarms = new Alarms(() -> membership.appliesFrom(CompatibilityLevel.V3_5));
        alarms.load(booted.store());
        Authorizer authorizer = new Authorizer(
                auth, logins, () -> current.get().keyValues().lessor(), clientCertAuth, membership::appliesFrom);
        authorizer.loadLogouts(booted.store());
        return new ReplicatedState(
                current,
                membership,
                alarms,
                authorizer,
                new AppliedIndex(booted.snapshot().index()),
                new AppliedHashes(() -> current.get().keyValues()),
                checks);
    }

    StateStore store() {
        return current.get().store();
    }

    V2Store tree() {
        return current.get().tree();
    }

    MvccStore keyValues() {
        return current.get().keyValues();
    }

    /** Opens the key-values anew, after an entry has raised their revision. */
    void reopenKeyValues(MemberDependencies dependencies, LevelSettings settings) throws IOException {
        current.reopenKeyValues(dependencies.keyValues(), settings.keyValues());
        LOG.atInfo()
                .addKeyValue("revision", keyValues().revision())
                .log("raised the revision of the restored cluster and marked it as compacted, so that clients reload");
    }

    /**
     * Returns the revisions of this state, also after it is closed.
     *
     * @param openedIndex the store's index when it was opened, which is ahead of the applied one during a replay
     */
    Holdings.State holdings(long openedIndex) {
        long revision = keyValues().revision();
        long authRevision = authorizer.store().state().revision();
        return new Holdings.State(Math.max(openedIndex, applied.get()), store().durable(), revision, authRevision);
    }

    /** Records this member's release, and the members and version of the cluster that it joins, if any. */
    void identify(EtcdRelease release, @Nullable RemoteCluster joined) {
        membership.versions().setOwn(release);
        if (joined != null) {
            membership.joins(joined.members());
            joined.version().ifPresent(membership.versions()::joins);
        }
    }

    /** Combines this state with the other parts of the member that the services are built from. */
    MemberContext context(
            MemberOptions options,
            CompatibilityLevel level,
            MemberDependencies dependencies,
            Headers headers,
            Quota quota,
            RaftLoop loop,
            PeerPath peers) {
        return new MemberContext(
                options,
                level,
                dependencies,
                headers,
                current,
                membership,
                alarms,
                applied,
                quota,
                loop,
                peers.transport(),
                peers.requests());
    }

    /**
     * The limits of this state, on disk and in the heap of this process.
     *
     * @param reusesFreedSpace whether the quota applies to the size in use, and not to the total size
     */
    Quota quota(MemberOptions options, BooleanSupplier reusesFreedSpace, Meters meters) {
        HeapLimit.Dependencies dependencies = new HeapLimit.Dependencies(
                this::keyValues,
                () -> store().durable() ? 0 : store().sizeOnDisk(),
                this::tree,
                () -> authorizer.store().state(),
                alarms);
        HeapLimit heap = new HeapLimit(dependencies, MemberJvm.heapBytes());
        heap.observe(meters);
        LongSupplier size = () -> reusesFreedSpace.getAsBoolean() ? store().sizeInUse() : store().totalSize();
        return new Quota(
                options.storage().quotaBytes(), () -> membership.appliesFrom(CompatibilityLevel.V3_5), size, heap);
    }

    /**
     * Closes the store, which syncs it, and waits a bounded time because the disk may hang. Call it after the executors have
     * stopped.
     */
    @Override
    public void close() {
        close(StateStore::close);
    }

    /** Closes the store, or leaves it open for the next member. */
    @FunctionalInterface
    interface StoreEnd {
        void of(StateStore store) throws BackendException;
    }

    void close(StoreEnd end) {
        authorizer.store().close();
        authorizer.logins().close();
        keyValues().close();
        try {
            end.of(store());
        } catch (IOException e) {
            LOG.atError()
                    .setCause(e)
                    .log("failed to close the backend; what it lacks is applied again from the log at the next start");
        }
    }
}
