package dev.quoin.server;

import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.ClusterRequests;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.KeyValueRequests;
import dev.quoin.api.server.LeaseRequests;
import dev.quoin.api.server.MaintenanceRequests;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.WatchRequests;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.dispatch.Dispatcher;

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
}
