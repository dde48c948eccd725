package dev.quoin.server;

import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.AuthStores;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.mvcc.MvccStores;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.apply.AppliedHashes;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.auth.AbsentAuthStore;
import dev.quoin.server.auth.Authorizer;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.config.MemberParts;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.snapshot.SwappedKeyValues;
import dev.quoin.server.snapshot.SwappedStore;
import dev.quoin.server.snapshot.SwappedTree;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What entries change, and how far they have changed it. The apply lane changes it; everybody reads. */
record ReplicatedState(
        SwappedStore store,
        SwappedTree tree,
        SwappedKeyValues keyValues,
        Membership membership,
        Alarms alarms,
        Authorizer authorizer,
        AppliedIndex applied,
        AppliedHashes hashes)
        implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedState.class);

    static ReplicatedState open(Booted booted, MemberParts parts, MvccOptions options, AuthOptions flags)
            throws IOException {
        AuthStores installed = parts.auth();
        AuthStore auth =
                installed == null ? AbsentAuthStore.open(booted.store()) : installed.open(booted.store(), flags);
        try {
            return open(booted, parts.keyValues(), options, auth, flags.clientCertAuth());
        } catch (IOException | RuntimeException e) {
            auth.close();
            throw e;
        }
    }

    private static ReplicatedState open(
            Booted booted, MvccStores stores, MvccOptions options, AuthStore auth, boolean clientCertAuth)
            throws IOException {
        SwappedTree tree = new SwappedTree(booted.tree());
        Membership membership = new Membership(tree);
        membership.recoverStored(booted.store());
        SwappedKeyValues keyValues = new SwappedKeyValues(stores.open(booted.store(), options));
        Alarms alarms = new Alarms(() -> membership.appliesFrom(CompatibilityLevel.V3_5));
        alarms.load(booted.store());
        return new ReplicatedState(
                new SwappedStore(booted.store()),
                tree,
                keyValues,
                membership,
                alarms,
                new Authorizer(auth, keyValues.lessor(), clientCertAuth, membership::appliesFrom),
                new AppliedIndex(booted.snapshot().index()),
                new AppliedHashes(keyValues));
    }

    /**
     * Makes durable what can be made durable, which closing the store does, and waits for that for a bounded time: a disk may
     * hang. After the lanes have ended.
     */
    @Override
    public void close() {
        close(SwappedStore::close);
    }

    /** How the store ends: closed, or left to the next member. */
    @FunctionalInterface
    interface StoreEnd {
        void of(SwappedStore store) throws BackendException;
    }

    void close(StoreEnd end) {
        authorizer.store().close();
        keyValues.close();
        try {
            end.of(store);
        } catch (IOException e) {
            LOG.atError()
                    .setCause(e)
                    .log("failed to close the backend; what it lacks is applied again from the log at the next start");
        }
    }
}
