package dev.quoin.server.scope;

import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.ClusterRequests;
import dev.quoin.api.server.KeyValueRequests;
import dev.quoin.api.server.LeaseRequests;
import dev.quoin.api.server.MaintenanceRequests;
import dev.quoin.api.server.V2Requests;
import dev.quoin.api.server.WatchRequests;
import java.util.concurrent.Executor;

/**
 * The requests of one run of the member.
 *
 * @param executor closes watches whose listener failed, which cannot be done under the lock that listeners are called with
 */
public record MemberRequests(
        KeyValueRequests keyValues,
        LeaseRequests leases,
        WatchRequests watches,
        ClusterRequests cluster,
        MaintenanceRequests maintenance,
        AuthRequests auth,
        V2Requests v2,
        Executor executor) {}
