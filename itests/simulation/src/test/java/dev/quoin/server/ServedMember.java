package dev.quoin.server;

import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.ClusterRequests;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.server.KeyValueRequests;
import dev.quoin.api.server.LeaseRequests;
import dev.quoin.api.server.MaintenanceRequests;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.V2Requests;
import dev.quoin.api.server.WatchRequests;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.dispatch.Dispatcher;
import java.util.List;
import java.util.Optional;

/** A {@link Member} without a supervisor or a framework. */
record ServedMember(EtcdServer server, Dispatcher requests, WatchRequests watches) implements Member {
    @Override
    public boolean serving() {
        return server.ready();
    }

    @Override
    public ResponseHeader header() {
        return server.headers().at(server.state().keyValues().revision());
    }

    @Override
    public boolean hasLeader() {
        return server.loop().leader() != 0;
    }

    @Override
    public KeyValueRequests keyValues() {
        return requests;
    }

    @Override
    public LeaseRequests leases() {
        return requests;
    }

    @Override
    public ClusterRequests cluster() {
        return requests;
    }

    @Override
    public MaintenanceRequests maintenance() {
        return requests;
    }

    @Override
    public AuthRequests auth() {
        return requests;
    }

    @Override
    public CompatibilityLevel level() {
        return server.level();
    }

    @Override
    public String waitingFor() {
        return "";
    }

    @Override
    public String user(Caller caller) {
        return "";
    }

    @Override
    public long loginMillisLeft(Caller caller) {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean filterSettingsReserved() throws MemberException {
        throw new MemberException(EtcdError.STOPPED);
    }

    @Override
    public List<FilterState> filters() {
        return List.of();
    }

    @Override
    public Optional<V2Requests> v2() {
        return Optional.empty();
    }

    @Override
    public String announcedVersion() {
        return level().announced();
    }

    @Override
    public long warningUnaryMillis() {
        return 300;
    }

    @Override
    public void handOver() {}
}
