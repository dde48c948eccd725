package dev.quoin.server.service.lease;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends a batch of lease renewals to the leader's peer port, in Quoin's format or in etcd's. No method blocks. */
final class RenewalSender {

    private static final Map<String, String> PROTOBUF = Map.of("Content-Type", "application/protobuf");
    private static final Map<String, String> BATCH = Map.of("Content-Type", RenewalBatches.CONTENT_TYPE);
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int REQUEST_TIMEOUT = 408;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVER_ERROR = 500;

    private final PeerRequests peers;
    private final Duration timeout;

    /** Receives the outcome of one batch, on any thread. Exactly one of {@link #ended} and {@link #unsupported} is called, last. */
    interface Listener {

        /** The leader has answered the renewal at this index. The time to live is 0 if the lease does not exist. */
        void renewed(int index, long ttlSeconds);

        /** No further renewal of this batch will be answered. */
        void ended();

        /** The leader does not know Quoin's format. It runs etcd. */
        void unsupported();
    }

    RenewalSender(PeerRequests peers, Duration timeout) {
        this.peers = peers;
        this.timeout = timeout;
    }

    /** Sends all renewals in one request, as {@link RenewalBatches} describes. */
    void sendTogether(String url, long[] ids, Listener listener) {
        PeerRequest request =
                new PeerRequest(url, "POST", RenewalBatches.PATH, BATCH, RenewalBatches.encode(ids), timeout);
        var unused = peers.send(request).whenComplete((response, failure) -> {
            if (response == null || isTemporary(response.status())) {
                listener.ended();
                return;
            }
            long[] results = response.status() == OK ? RenewalBatches.decode(response.body()) : null;
            if (results == null || results.length != ids.length) {
                listener.unsupported();
                return;
            }
            for (int i = 0; i < results.length; i++) {
                report(listener, i, results[i]);
            }
            listener.ended();
        });
    }

    /**
     * Sends etcd's {@code POST /leases} for one lease. Such requests must not be pipelined: etcd's peer port can stall for seconds
     * before it serves a request that arrived together with the previous one.
     */
    void sendAlone(String url, long id, Listener listener) {
        byte[] body = LeaseKeepAliveRequest.newBuilder().setID(id).build().toByteArray();
        var unused = peers.send(new PeerRequest(url, "POST", "/leases", PROTOBUF, body, timeout))
                .whenComplete((response, failure) -> report(listener, 0, result(id, response)))
                .whenComplete((response, failure) -> listener.ended());
    }

    private static boolean isTemporary(int status) {
        return status == REQUEST_TIMEOUT || status == TOO_MANY_REQUESTS || status >= SERVER_ERROR;
    }

    private static void report(Listener listener, int index, long result) {
        if (result >= 0) {
            listener.renewed(index, result);
        }
    }

    private static long result(long id, @Nullable PeerResponse response) {
        if (response == null || response.status() != OK) {
            return response != null && response.status() == NOT_FOUND ? 0 : RenewalBatches.UNCONFIRMED;
        }
        try {
            LeaseKeepAliveResponse renewed = LeaseKeepAliveResponse.parseFrom(response.body());
            return renewed.getID() == id ? renewed.getTTL() : RenewalBatches.UNCONFIRMED;
        } catch (InvalidProtocolBufferException e) {
            return RenewalBatches.UNCONFIRMED;
        }
    }
}
