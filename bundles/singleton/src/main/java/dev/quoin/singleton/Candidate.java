package dev.quoin.singleton;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.client.Mirror;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This framework's place in one group. As with {@code etcdctl elect}, each candidate has a leased key, and the oldest key
 * leads. The candidate's thread makes no call to the cluster while it leads, so only its own clock can delay its stepping down.
 */
final class Candidate {
    private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);

    /** The last quarter of a lease is left for deactivating components. */
    private static final int MARGINS_PER_TTL = 4;

    private static final long RETRY_MILLIS = 500;
    private static final long REVOKE_MILLIS_MAX = 1000;
    private static final long STOP_MILLIS_MAX = 5000;

    private final Client client;
    private final ByteString prefix;
    private final ByteString namePrefix;
    private final String framework;
    private final Duration ttl;
    private final Function<KeyValue, Runnable> activation;
    private final Thread thread = new Thread(this::run, "quoin-singleton");
    private final Semaphore wakeUp = new Semaphore(0);
    private volatile boolean stopped;
    private Status.Code lastFailure = Status.Code.OK;

    /** @param activation begins to lead with a key, and returns what ends that */
    Candidate(
            Client client,
            String groupsPrefix,
            String group,
            String framework,
            Duration ttl,
            Function<KeyValue, Runnable> activation) {
        this.client = client;
        prefix = Keys.of(groupsPrefix + group + "/");
        namePrefix = Keys.of(groupsPrefix + "@");
        this.framework = framework;
        this.ttl = ttl;
        this.activation = activation;
    }

    void start() {
        thread.setDaemon(true);
        thread.start();
    }

    static void stopAll(List<Candidate> candidates) throws InterruptedException {
        for (Candidate candidate : candidates) {
            candidate.stopped = true;
            candidate.wakeUp.release();
        }
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STOP_MILLIS_MAX);
        for (Candidate candidate : candidates) {
            TimeUnit.NANOSECONDS.timedJoin(candidate.thread, end - System.nanoTime());
        }
    }

    private void run() {
        // PID@HOST. It may wait for a name server, so it is read before there is a lease.
        String name = ManagementFactory.getRuntimeMXBean().getName();
        try {
            while (!stopped) {
                try {
                    campaign(name);
                } catch (RuntimeException | LinkageError | AssertionError e) {
                    Status status = Status.fromThrowable(e);
                    if (status.getCode() != lastFailure && !stopped) {
                        warn(status);
                    }
                    lastFailure = status.getCode();
                }
                wakeUp.drainPermits();
                pause(stopped ? 0 : TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** One lease, from its grant to its revocation. */
    private void campaign(String name) throws InterruptedException {
        Lease lease = await(client.lease(ttl));
        try {
            var unused = lease.done().whenComplete((result, failure) -> wakeUp.release());
            ByteString key = prefix.concat(Keys.of(Long.toHexString(lease.id())));
            await(client.put(PutRequest.newBuilder()
                    .setKey(key)
                    .setValue(Keys.of(framework))
                    .setLease(lease.id())
                    .build()));
            lastFailure = Status.Code.OK;
            // Only quoin singleton list reads the name, so a candidate whose user may not write it goes on.
            var unusedName = client.put(PutRequest.newBuilder()
                    .setKey(namePrefix.concat(Keys.of(Long.toHexString(lease.id()))))
                    .setValue(Keys.of(name))
                    .setLease(lease.id())
                    .build());
            AtomicReference<Place> place = new AtomicReference<>(new Place(true, KeyValue.getDefaultInstance()));
            Mirror mirror = client.mirror(
                    prefix,
                    entries -> {
                        place.set(Place.of(key, entries));
                        wakeUp.release();
                    },
                    this::warn);
            try (mirror) {
                while (holds(lease) && place.get().queued() && !place.get().leads(key)) {
                    pause(spareNanos(lease));
                }
                Place won = place.get();
                if (holds(lease) && won.leads(key)) {
                    lead(lease, won.leader(), place);
                }
            }
        } finally {
            // Only now that the components are deactivated may the next candidate lead. If this fails, the lease
            // expires.
            lease.revoke()
                    .handle((response, failure) -> true)
                    .completeOnTimeout(false, REVOKE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private void lead(Lease lease, KeyValue own, AtomicReference<Place> place) throws InterruptedException {
        LOG.info("leading the singleton group {} with token {}", Keys.quoted(prefix), own.getCreateRevision());
        Runnable deactivation = activation.apply(own);
        try {
            while (holds(lease)
                    && place.get().leader().getCreateRevision() == own.getCreateRevision()
                    && place.get().leads(own.getKey())) {
                pause(spareNanos(lease));
            }
        } finally {
            deactivation.run();
        }
        if (!stopped) {
            LOG.warn(
                    "gave up the singleton group {}: its key is gone, or its lease was not renewed in time",
                    Keys.quoted(prefix));
        }
    }

    private boolean holds(Lease lease) {
        return !stopped && spareNanos(lease) > 0;
    }

    /** The lease's TTL runs from when its last acknowledged renewal was sent. */
    private long spareNanos(Lease lease) {
        return lease.remaining().minus(ttl.dividedBy(MARGINS_PER_TTL)).toNanos();
    }

    private <T> T await(CompletableFuture<T> call) throws InterruptedException {
        var unused = call.whenComplete((result, failure) -> wakeUp.release());
        while (!call.isDone() && !stopped) {
            wakeUp.acquire();
        }
        call.cancel(false);
        return call.join();
    }

    private void pause(long nanos) throws InterruptedException {
        if (wakeUp.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
            wakeUp.drainPermits();
        }
    }

    private void warn(Status status) {
        LOG.warn(
                "cannot reach the singleton group {}, retrying: {} {}",
                Keys.quoted(prefix),
                status.getCode(),
                status.getDescription());
    }

    /** Whether the own key exists, and the oldest key. */
    private record Place(boolean queued, KeyValue leader) {
        static Place of(ByteString key, List<KeyValue> entries) {
            return new Place(
                    entries.stream().anyMatch(entry -> entry.getKey().equals(key)),
                    entries.stream()
                            .min(Comparator.comparingLong(KeyValue::getCreateRevision))
                            .orElse(KeyValue.getDefaultInstance()));
        }

        boolean leads(ByteString key) {
            return leader.getKey().equals(key);
        }
    }
}
