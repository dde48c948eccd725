package dev.quoin.server.config;

import dev.quoin.api.auth.AuthStores;
import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.env.Clock;
import dev.quoin.api.env.Disk;
import dev.quoin.api.log.LogReaders;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.MvccStores;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.v2store.V2Stores;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.server.access.filter.FilterChain;
import dev.quoin.server.access.login.Authenticators;
import dev.quoin.server.concurrent.MemberExecutors;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The services that a member needs, each from another bundle.
 *
 * @param logReaders reads old entries back; null if no bundle provides that, and followers that lag then get snapshots
 * @param peers the peer transport; null if it is not installed, which a cluster of one can do without
 * @param executors makes the member's threads and timers
 * @param random draws election timeouts; used by one thread
 * @param auth users and tokens; null if the bundle is not installed
 */
public record MemberDependencies(
        Rafts rafts,
        WriteAheadLogs logs,
        @Nullable LogReaders logReaders,
        SnapshotFiles snapshots,
        DatabaseImages images,
        ActiveBackend backend,
        MvccStores keyValues,
        V2Stores v2stores,
        Disk disk,
        Clock clock,
        Meters meters,
        @Nullable PeerTransports peers,
        MemberExecutors executors,
        RandomGenerator random,
        @Nullable AuthStores auth,
        DiscoverySource discovery,
        FilterChain filters,
        Authenticators authenticators,
        BoundBacklog backlog) {

    /** Without discovery, request filters and authenticators. */
    public MemberDependencies(
            Rafts rafts,
            WriteAheadLogs logs,
            SnapshotFiles snapshots,
            DatabaseImages images,
            ActiveBackend backend,
            MvccStores keyValues,
            V2Stores v2stores,
            Disk disk,
            Clock clock,
            Meters meters,
            @Nullable PeerTransports peers,
            MemberExecutors executors,
            RandomGenerator random,
            @Nullable AuthStores auth) {
        this(
                rafts,
                logs,
                logs instanceof LogReaders readers ? readers : null,
                snapshots,
                images,
                backend,
                keyValues,
                v2stores,
                disk,
                clock,
                meters,
                peers,
                executors,
                random,
                auth,
                new DiscoverySource(),
                new FilterChain(executors),
                new Authenticators(executors),
                new BoundBacklog());
    }

    /** A copy with another {@link MvccStores}. */
    public MemberDependencies with(MvccStores others) {
        return with(others, logs);
    }

    /** A copy with another {@link MvccStores} and another {@link WriteAheadLogs}. */
    public MemberDependencies with(MvccStores others, WriteAheadLogs otherLogs) {
        return new MemberDependencies(
                rafts,
                otherLogs,
                logReaders,
                snapshots,
                images,
                backend,
                others,
                v2stores,
                disk,
                clock,
                meters,
                peers,
                executors,
                random,
                auth,
                discovery,
                filters,
                authenticators,
                backlog);
    }
}
