package dev.quoin.api.server;

import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The OSGi service through which bundles send requests to the cluster member in this process.
 *
 * <p>The methods may be called from any thread, including event loops, and do not block; the exception is
 * {@link #handOver()}. Requests fail with {@link EtcdError#STOPPED} while the member is not serving. The caller must
 * first validate a request as etcd's gRPC layer does, for example that its key is not empty, because the code that
 * applies it relies on those checks.
 *
 * <p>This service is also registered while the member starts and stops. To run only while it serves, depend on
 * {@link Ready}.
 *
 * <p>Each bundle gets its own instance. When the bundle releases the service, its watches end and it cannot open new
 * ones. An exception from a reply or a watch listener ends only the call concerned.
 */
@ProviderType
public interface Member {

    /** {@code quoin.role} of a service {@code Consumer<String>} that receives a member's fatal error. */
    String FATAL = "fatal";

    /**
     * {@code quoin.role} of a service {@code Consumer<String>} that receives the reason when a member has stopped
     * because it was removed from its cluster, which is not a failure.
     */
    String RETIRED = "retired";

    /** The filter for services with the role {@link #FATAL}. */
    String FATAL_FILTER = "(quoin.role=fatal)";

    /** The filter for services with the role {@link #RETIRED}. */
    String RETIRED_FILTER = "(quoin.role=retired)";

    /**
     * The filter for the service that is registered while an operation restarts the member. That operation handles the
     * member's fatal errors meanwhile, instead of the process ending.
     */
    String IN_OPERATION_FILTER = "(quoin.role=fatal-in-operation)";

    /** The value of {@link #waitingFor} once the member has replayed its log and lacks only a quorum. */
    String WAITING_FOR_LEADER = "waiting for a leader";

    /**
     * Returns whether requests are served: the log is replayed, and an entry that this member proposed after its start is applied.
     * Before that its state may be older than what it has acknowledged, so it refuses every request. A member that is apart from its cluster returns true too, but serves only its status, a snapshot and a login.
     */
    boolean serving();

    /**
     * Returns what a starting member waits for, such as {@link #WAITING_FOR_LEADER}. It is empty if the member serves, has failed or is
     * stopping: requests do not wait for it then. A member that is apart from its cluster returns the reason, and requests do not wait for it either.
     */
    String waitingFor();

    /** Returns a response header with the cluster ID, the member ID, the Raft term and the store's revision. */
    ResponseHeader header();

    /** Returns whether this member knows of a leader. Use it to refuse the calls of clients that require a leader. */
    boolean hasLeader();

    /** Returns the KV service, which reads and writes keys. */
    KeyValueRequests keyValues();

    /** Returns the Lease service, which grants, renews and revokes leases. */
    LeaseRequests leases();

    /** Returns the Watch service, which reports changes to keys. */
    WatchRequests watches();

    /** Returns the Cluster service, which lists and changes the membership. */
    ClusterRequests cluster();

    /** Returns the Maintenance service, for status, alarms, snapshots and defragmentation. */
    MaintenanceRequests maintenance();

    /** Returns the Auth service, which manages users, roles and tokens. */
    AuthRequests auth();

    /** Returns the user of a caller that has just been authorised or denied; empty if there is none, or authentication is disabled. */
    String user(Caller caller);

    /**
     * Returns the milliseconds until the login of a caller that has just been authorised expires, at which time its
     * streams must end. The result is {@link Long#MAX_VALUE} unless the caller logged in through an
     * {@code Authenticator}. Such a login can end early, for example when its user is deleted, and the result is then 0.
     * An open stream should therefore ask again every second.
     */
    long loginMillisLeft(Caller caller);

    /**
     * Returns whether only root may write the keys under {@code RequestFilter.SETTINGS_PREFIX}. That is so if the role
     * {@code RequestFilter.SETTINGS_ROLE} exists in this member's applied state, or if the member runs without the auth
     * bundle and so has no other users.
     *
     * @throws MemberException while the member is not serving
     */
    boolean filterSettingsReserved() throws MemberException;

    /** Returns the request filters that are registered, expected or required, sorted by bundle and then by name. */
    List<FilterState> filters();

    /** Returns the service for the v2 store, or empty while the member is not {@link #serving}. */
    Optional<V2Requests> v2();

    /** Returns the level whose formats and defaults apply. At {@code --compatibility-level 3.3} that is 3.4. */
    CompatibilityLevel level();

    /** Returns the etcd version that this member announces, such as {@code 3.3.15} or {@code 3.5.33}. */
    String announcedVersion();

    /**
     * Returns the duration in milliseconds above which a unary request is logged as slow
     * ({@code --warning-unary-request-duration}).
     */
    long warningUnaryMillis();

    /**
     * Transfers leadership to another voting member, if this member is the leader and can reach one. Call it before
     * interrupting the peer connections.
     *
     * <p>This method blocks until another member leads, for at most two election timeouts, so do not call it on an
     * event loop. It returns at once if there is nothing to transfer.
     */
    void handOver();
}
