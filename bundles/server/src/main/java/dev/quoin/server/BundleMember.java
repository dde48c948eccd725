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
import dev.quoin.server.access.filter.FilterChain;
import dev.quoin.server.dispatch.Dispatcher;
import dev.quoin.server.dispatch.Scope;
import dev.quoin.server.dispatch.ScopedV2;
import dev.quoin.server.dispatch.ScopedWatches;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The member as one bundle sees it; see the package {@code scope}. */
final class BundleMember implements Member, AutoCloseable {
    private final MemberSupervisor supervisor;
    private final FilterChain filters;
    private final LongSupplier warningUnaryMillis;
    private final Scope scope;
    private final Dispatcher requests;
    private final ScopedWatches watches;

    BundleMember(MemberSupervisor supervisor, FilterChain filters, LongSupplier warningUnaryMillis, String bundle) {
        this.supervisor = supervisor;
        this.filters = filters;
        this.warningUnaryMillis = warningUnaryMillis;
        this.scope = new Scope(supervisor.status(), bundle);
        this.requests = new Dispatcher(scope);
        this.watches = new ScopedWatches(scope);
    }

    @Override
    public boolean serving() {
        return supervisor.status().answering() != null;
    }

    @Override
    public String waitingFor() {
        EtcdServer server = supervisor.status().running();
        String apart = server == null ? "" : server.apart();
        return apart.isEmpty() ? supervisor.status().waitingFor() : apart;
    }

    @Override
    public ResponseHeader header() {
        return supervisor.status().header();
    }

    @Override
    public boolean hasLeader() {
        EtcdServer server = supervisor.status().running();
        return server != null && server.loop().leader() != 0;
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
    public WatchRequests watches() {
        return watches;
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
    public String user(Caller caller) {
        EtcdServer server = supervisor.status().running();
        return server == null ? "" : server.services().auth().service().user(caller);
    }

    @Override
    public long loginMillisLeft(Caller caller) {
        // Without a server, all streams have ended.
        EtcdServer server = supervisor.status().running();
        return server == null
                ? Long.MAX_VALUE
                : server.services().auth().service().loginMillisLeft(caller);
    }

    @Override
    public boolean filterSettingsReserved() throws MemberException {
        EtcdServer server = supervisor.status().running();
        if (server == null || !server.answers()) {
            throw new MemberException(EtcdError.STOPPED);
        }
        return server.services().auth().service().filterSettingsReserved();
    }

    @Override
    public List<FilterState> filters() {
        return filters.states();
    }

    @Override
    public Optional<V2Requests> v2() {
        return ScopedV2.of(scope);
    }

    @Override
    public CompatibilityLevel level() {
        return supervisor.status().release().level();
    }

    @Override
    public String announcedVersion() {
        return supervisor.status().release().version().toString();
    }

    @Override
    public long warningUnaryMillis() {
        return warningUnaryMillis.getAsLong();
    }

    @Override
    public void handOver() {
        supervisor.transferLeadership();
    }

    /** Called when the bundle releases the service. */
    @Override
    public void close() {
        scope.close();
    }
}
