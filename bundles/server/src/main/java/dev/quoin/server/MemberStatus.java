package dev.quoin.server;

import static java.util.Objects.requireNonNull;

import dev.quoin.api.status.Problem;
import dev.quoin.api.status.Problem.Code;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.admission.ClusterSearch;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.dispatch.MemberRequests;
import dev.quoin.server.dispatch.RequestSource;
import dev.quoin.server.http.Versions;
import dev.quoin.server.membership.EtcdRelease;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The member's life-cycle state, across its restarts. Written by {@link MemberSupervisor}, read from any thread without a lock. */
final class MemberStatus implements RequestSource {
    private volatile @Nullable EtcdServer running;

    /** The server that last served, until it is closed: its watch streams still need headers while it stops. */
    private volatile @Nullable EtcdServer served;

    private volatile ResponseHeader lastHeader = ResponseHeader.getDefaultInstance();
    private volatile Optional<Problem> step = Optional.of(Code.STARTING.with("starting"));
    private volatile @Nullable ClusterSearch search;
    private volatile EtcdRelease release;

    /** Null until the data directory has been read. */
    private volatile @Nullable String clusterVersion;

    MemberStatus(MemberOptions options) {
        release = options.requestedRelease().orElse(EtcdRelease.V3_5);
    }

    /** The server from its start to the beginning of its stop, else null. */
    @Nullable
    EtcdServer running() {
        return running;
    }

    @Override
    public @Nullable MemberRequests serving() {
        EtcdServer server = running;
        return server != null && server.ready() && server.apart().isEmpty()
                ? server.services().requests()
                : null;
    }

    @Override
    public @Nullable MemberRequests answering() {
        EtcdServer server = running;
        return server != null && server.answers() ? server.services().requests() : null;
    }

    @Override
    public @Nullable MemberRequests started() {
        EtcdServer server = running;
        return server == null ? null : server.services().requests();
    }

    @Override
    public String waitingFor() {
        return step().map(Problem::text).orElse("");
    }

    /** What a starting member waits for. */
    Optional<Problem> step() {
        EtcdServer server = running;
        return server == null ? step : server.waitingFor();
    }

    /** A header that is never older than one that was served. */
    ResponseHeader header() {
        EtcdServer server = running;
        if (server == null || !server.ready()) {
            server = served;
        }
        return server == null ? lastHeader : server.header();
    }

    /** The release that the member announces; the configured or default one until the data directory is read. */
    EtcdRelease release() {
        return release;
    }

    /** Empty while the versions are still to be read from the data directory. */
    Optional<Versions> versions() {
        EtcdServer server = running;
        String cluster = clusterVersion;
        if (server != null) {
            Versions now = server.versions();
            // A replay from the start of the log passes through earlier cluster versions, and through none.
            boolean replays = !server.ready() && cluster != null && !cluster.isEmpty();
            return Optional.of(replays ? new Versions(now.server(), requireNonNull(cluster), now.storage()) : now);
        }
        if (cluster == null && step.isPresent()) {
            return Optional.empty();
        }
        return Optional.of(new Versions(release.version().toString(), cluster == null ? "" : cluster, ""));
    }

    /** @param next what the next run waits for; null if none follows */
    void step(@Nullable Problem next) {
        step = Optional.ofNullable(next);
    }

    /** @param cluster the cluster's version, or the empty string if there is none yet */
    void identified(EtcdRelease announced, String cluster) {
        release = announced;
        clusterVersion = cluster;
    }

    void searches(@Nullable ClusterSearch begun) {
        search = begun;
    }

    /** Returns the search of a member without data, which answers the others until the member runs or its start ends. */
    Optional<ClusterSearch> search() {
        return Optional.ofNullable(search);
    }

    void started(EtcdServer server) {
        search = null;
        running = server;
    }

    /** No request is admitted from now on. */
    void stopping() {
        search = null;
        EtcdServer server = running;
        if (server != null) {
            clusterVersion = versions().orElseThrow().cluster();
            served = server.ready() ? server : null;
            running = null;
        }
    }

    void closed() {
        EtcdServer server = served;
        if (server != null) {
            lastHeader = server.header();
            served = null;
        }
    }
}
