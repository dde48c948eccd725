package dev.quoin.api.peer;

import java.util.List;

/**
 * The identity that the local member announces to its peers, and the timeouts of its peer connections.
 *
 * @param memberId this member's ID
 * @param clusterId id of the cluster; other clusters' members are refused
 * @param serverVersion announced version such as {@code 3.4.23}
 * @param minClusterVersion the lowest cluster version that this member supports, such as {@code 3.0.0}
 * @param peerUrls this member's advertised peer URLs
 * @param electionMillis election time-out, from which connect time-outs derive
 * @param readMillis the time after which an incoming stream that delivers no data is closed. Heartbeats are sent at a
 *     third of this interval or of {@link #STREAM_MILLIS}, whichever is less
 * @param writeMillis the time after which an outgoing stream that accepts no data is closed
 */
public record LocalPeer(
        long memberId,
        long clusterId,
        String serverVersion,
        String minClusterVersion,
        List<String> peerUrls,
        long electionMillis,
        long readMillis,
        long writeMillis) {

    /**
     * The default read and write timeout of peer streams. As in etcd, the server raises lower settings to this value.
     */
    public static final long STREAM_MILLIS = 5_000;

    /** Describes a member whose read and write timeouts are both {@link #STREAM_MILLIS}. */
    public LocalPeer(
            long memberId,
            long clusterId,
            String serverVersion,
            String minClusterVersion,
            List<String> peerUrls,
            long electionMillis) {
        this(
                memberId,
                clusterId,
                serverVersion,
                minClusterVersion,
                peerUrls,
                electionMillis,
                STREAM_MILLIS,
                STREAM_MILLIS);
    }
}
