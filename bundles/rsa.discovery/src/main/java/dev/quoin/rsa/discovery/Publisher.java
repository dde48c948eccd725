package dev.quoin.rsa.discovery;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.osgi.service.remoteserviceadmin.EndpointEvent;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a leased key for each endpoint that this framework exports, and puts it back if the key or the lease is lost. */
final class Publisher implements EndpointEventListener {
    static final int ENDPOINTS_MAX = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(Publisher.class);
    private static final long RETRY_MILLIS = 500;
    private static final long REVOKE_MILLIS_MAX = 1000;

    /** What may concern one endpoint alone. */
    private static final Set<Status.Code> REFUSALS =
            Set.of(Status.Code.RESOURCE_EXHAUSTED, Status.Code.INVALID_ARGUMENT);

    private final Client client;
    private final ByteString prefix;
    private final Duration ttl;
    private final Worker worker = new Worker("quoin-rsa-publisher", this::publishOrRetry);
    private final Map<ByteString, ByteString> exported = new ConcurrentHashMap<>();
    private volatile List<KeyValue> stored = List.of();
    private volatile @Nullable Lease lease;
    private boolean failing;

    /** @param prefix that of this framework alone */
    Publisher(Client client, ByteString prefix, Duration ttl) {
        this.client = client;
        this.prefix = prefix;
        this.ttl = ttl;
    }

    @Override
    public void endpointChanged(EndpointEvent event, String filter) {
        ByteString key = prefix.concat(Keys.of(event.getEndpoint().getId()));
        try {
            if (event.getType() == EndpointEvent.REMOVED || event.getType() == EndpointEvent.MODIFIED_ENDMATCH) {
                exported.remove(key);
            } else if (exported.size() < ENDPOINTS_MAX || exported.containsKey(key)) {
                exported.put(key, EndpointJson.write(event.getEndpoint()));
            } else {
                throw new IOException("a framework announces at most " + ENDPOINTS_MAX + " endpoints");
            }
        } catch (IOException e) {
            exported.remove(key);
            LOG.error("cannot announce the endpoint {}: {}", Keys.quoted(key), e.getMessage());
        }
        worker.request(0);
    }

    /** Takes note of what the cluster has, of all frameworks. */
    void stored(List<KeyValue> entries) {
        stored = entries.stream()
                .filter(entry -> entry.getKey().startsWith(prefix))
                .toList();
        worker.request(0);
    }

    private void publishOrRetry() {
        try {
            publish();
            failing = false;
        } catch (ExecutionException | RuntimeException e) {
            Status status = Status.fromThrowable(e);
            if (!failing) {
                LOG.warn("cannot announce endpoints, retrying: {} {}", status.getCode(), status.getDescription());
            }
            failing = true;
            worker.request(RETRY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** What is stored may lag. Each write comes back as a change, which starts another run. */
    private void publish() throws ExecutionException, InterruptedException {
        Map<ByteString, KeyValue> found = new HashMap<>();
        // Deletes first: they pass where puts are refused, and make room.
        for (KeyValue entry : stored) {
            if (exported.containsKey(entry.getKey())) {
                found.put(entry.getKey(), entry);
            } else {
                client.delete(DeleteRangeRequest.newBuilder()
                                .setKey(entry.getKey())
                                .build())
                        .get();
            }
        }
        ExecutionException refused = null;
        for (Map.Entry<ByteString, ByteString> endpoint : exported.entrySet()) {
            long leaseId = lease().id();
            KeyValue present = found.get(endpoint.getKey());
            if (present == null
                    || present.getLease() != leaseId
                    || !present.getValue().equals(endpoint.getValue())) {
                try {
                    client.put(PutRequest.newBuilder()
                                    .setKey(endpoint.getKey())
                                    .setValue(endpoint.getValue())
                                    .setLease(leaseId)
                                    .build())
                            .get();
                } catch (ExecutionException e) {
                    if (!REFUSALS.contains(Status.fromThrowable(e).getCode())) {
                        throw e;
                    }
                    refused = e;
                }
            }
        }
        if (refused != null) {
            throw refused;
        }
    }

    private Lease lease() throws ExecutionException, InterruptedException {
        Lease current = lease;
        if (current == null || !current.isAlive()) {
            if (current != null) {
                current.close();
            }
            current = client.lease(ttl).get();
            lease = current;
            var unused = current.done().whenComplete((result, failure) -> worker.request(0));
        }
        return current;
    }

    /** Withdraws the endpoints at once if the cluster answers; otherwise they expire. */
    void close() throws InterruptedException {
        worker.interrupt();
        Lease last = lease;
        if (last != null) {
            last.revoke()
                    .handle((response, failure) -> true)
                    .completeOnTimeout(false, REVOKE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
        }
    }
}
