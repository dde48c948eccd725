package dev.quoin.api.server;

import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * One member of a cluster. Methods may be called from any thread, also from event loops: but for {@link #handOver()} they do
 * not block, and answer {@link EtcdError#STOPPED} when the member is not serving. Requests have passed the checks of etcd's
 * gRPC edge before (the {@code check…Request} functions there): an applier relies on them.
 *
 * <p>{@link Ready} is registered while the member serves; this service is there earlier and later.
 *
 * <p>Each bundle gets an object of its own. When the bundle releases the service, its watches end and it cannot open new ones.
 * A reply or a watcher that throws ends that call alone.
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
     * Whether requests are served: the log is replayed, and an entry that this member proposed after its start is applied.
     * Before that its state may be older than what it has acknowledged, so it refuses every request.
     */
    default boolean serving() {
        return true;
    }

    /**
     * What a starting member waits for, such as {@link #WAITING_FOR_LEADER}. The empty string if it serves, has failed or is
     * stopping: requests do not wait for it then.
     */
    default String waitingFor() {
        return "";
    }

    /** A header with this member's ids, its term, and the store's revision. */
    ResponseHeader header();

    /** Whether this member knows of a leader: clients may ask to be refused while it does not. */
    boolean hasLeader();

    /** Keys and values. */
    KeyValueRequests keyValues();

    /** Leases. */
    LeaseRequests leases();

    /** Watches. */
    WatchRequests watches();

    /** Membership. */
    ClusterRequests cluster();

    /** Maintenance. */
    MaintenanceRequests maintenance();

    /** Users, roles and tokens. */
    default AuthRequests auth() {
        return AuthRequests.STOPPED;
    }

    /** The user of a caller that has just been authorised or denied; empty if there is none, or authentication is disabled. */
    default String user(Caller caller) {
        return "";
    }

    /**
     * How much longer a stream may serve a caller that has just been authorised. Only a login through an {@code Authenticator} ends its
     * streams; for any other it is {@link Long#MAX_VALUE}.
     */
    default long loginMillisLeft(Caller caller) {
        return Long.MAX_VALUE;
    }

    /**
     * Whether the keys under {@code RequestFilter.SETTINGS_PREFIX} are root's alone: the role {@code RequestFilter.SETTINGS_ROLE}
     * exists, as far as this member has applied the log, or the member runs without the auth bundle and so has no other users.
     *
     * @throws MemberException while the member is not serving
     */
    default boolean filterSettingsReserved() throws MemberException {
        throw new MemberException(EtcdError.STOPPED);
    }

    /** The request filters that are registered, expected or required, by bundle and name. */
    default List<FilterState> filters() {
        return List.of();
    }

    /** The v2 tree. Empty while the member is not {@link #serving}. */
    default Optional<V2Requests> v2() {
        return Optional.empty();
    }

    /** The level whose formats and defaults apply. At {@code --compatibility-level 3.3} that is 3.4. */
    CompatibilityLevel level();

    /** The etcd version that this member announces, such as {@code 3.3.15} or {@code 3.5.33}. */
    default String announcedVersion() {
        return level().announced();
    }

    /** Milliseconds after which a request of one response is worth a warning ({@code --warning-unary-request-duration}). */
    default long warningUnaryMillis() {
        return 300;
    }

    /**
     * Hands leadership over to another voter, where this member leads and one can be reached: to be called before the way to
     * the others is closed for a while. Returns when another leads, when two election time-outs are over, or at once where
     * there is nothing to do. Any thread that may block.
     */
    default void handOver() {}
}
