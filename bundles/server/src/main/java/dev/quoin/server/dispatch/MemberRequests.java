package dev.quoin.server.dispatch;

import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.V2Requests;
import dev.quoin.server.access.AuthorizationFilter;
import dev.quoin.server.service.cluster.ClusterService;
import dev.quoin.server.service.kv.KeyValues;
import dev.quoin.server.service.kv.Watches;
import dev.quoin.server.service.lease.Leases;
import dev.quoin.server.service.maintenance.MaintenanceService;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * The services of one run of the member. A client request reaches one only after {@code filter} has admitted it.
 *
 * @param watcherCounts the number of watchers of each user that has any; a concurrent map
 * @param executor closes watches whose listener failed, which cannot be done under the lock that listeners are called with
 */
public record MemberRequests(
        AuthorizationFilter filter,
        KeyValues keyValues,
        Leases leases,
        Watches watches,
        Map<String, Integer> watcherCounts,
        ClusterService cluster,
        MaintenanceService maintenance,
        AuthRequests auth,
        V2Requests v2,
        CompatibilityLevel level,
        Executor executor) {}
