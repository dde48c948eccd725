package dev.quoin.api.server;

import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.LeaseLeasesRequest;
import dev.quoin.rpc.etcdserverpb.LeaseLeasesResponse;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeResponse;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The Lease service of the v3 API. The methods are thread-safe and do not block; each passes its response or error to a
 * {@link Reply}.
 */
@ProviderType
public interface LeaseRequests {

    /** Grants a lease. If the request's ID is 0, the member chooses an ID. */
    void grant(Caller caller, LeaseGrantRequest request, Reply<LeaseGrantResponse> reply);

    /** Revokes a lease and deletes its keys. */
    void revoke(Caller caller, LeaseRevokeRequest request, Reply<LeaseRevokeResponse> reply);

    /** Renews a lease once. For an unknown lease the reply is a response with TTL 0, not an error. */
    void keepAlive(Caller caller, LeaseKeepAliveRequest request, Reply<LeaseKeepAliveResponse> reply);

    /** Reports a lease's remaining time to live and, if requested, its keys. The TTL of an unknown lease is -1. */
    void timeToLive(Caller caller, LeaseTimeToLiveRequest request, Reply<LeaseTimeToLiveResponse> reply);

    /** Lists the IDs of all leases. */
    void leases(Caller caller, LeaseLeasesRequest request, Reply<LeaseLeasesResponse> reply);
}
