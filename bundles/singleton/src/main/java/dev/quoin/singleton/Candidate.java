package dev.quoin.singleton;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Leadership;
import dev.quoin.client.Lease;
import dev.quoin.client.Ownership;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import io.grpc.Status;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This framework's place in one group, which is an election as with {@code etcdctl elect}. */
final class Candidate {
    private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);
    private static final long STOP_SECONDS_MAX = 5;

    private final Client client;
    private final String groupsPrefix;
    private final String quotedPrefix;
    private final Function<Ownership, Runnable> activation;
    private final AtomicReference<Runnable> deactivation = new AtomicReference<>(() -> {});

    private Candidate(Client client, String groupsPrefix, String group, Function<Ownership, Runnable> activation) {
        this.client = client;
        this.groupsPrefix = groupsPrefix;
        this.activation = activation;
        quotedPrefix = Keys.quoted(Keys.of(groupsPrefix + group + "/"));
    }

    /**
     * Enters a group.
     *
     * @param activation begins to lead, and returns what ends that
     */
    static Leadership start(
            Client client,
            String groupsPrefix,
            String group,
            String framework,
            Duration ttl,
            Function<Ownership, Runnable> activation) {
        Candidate candidate = new Candidate(client, groupsPrefix, group, activation);
        return client.leadership(groupsPrefix + group)
                .value(framework)
                .ttl(ttl)
                .onCampaign(candidate::putName)
                .onGained(candidate::lead)
                .onLost(() -> candidate.deactivation.getAndSet(() -> {}).run())
                .onFailure(candidate::warn)
                .start();
    }

    static void stopAll(List<Leadership> candidates) throws InterruptedException {
        CountDownLatch stopped = new CountDownLatch(candidates.size());
        for (Leadership candidate : candidates) {
            var unused = candidate.closeAsync().thenRun(stopped::countDown);
        }
        if (!stopped.await(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
            LOG.warn(
                    "a singleton's components have not stopped within {} seconds; its lease is left to expire",
                    STOP_SECONDS_MAX);
        }
    }

    /** Only {@code quoin singleton list} reads the name, so a candidate whose user may not write it goes on. */
    private void putName(Lease lease) {
        var unused = client.put(PutRequest.newBuilder()
                .setKey(Keys.of(groupsPrefix + "@" + Long.toHexString(lease.id())))
                .setValue(Keys.of(ManagementFactory.getRuntimeMXBean().getName()))
                .setLease(lease.id())
                .build());
    }

    private void lead(Ownership leadership) {
        LOG.info("leading the singleton group {} with token {}", quotedPrefix, leadership.fencingToken());
        leadership.onLost(
                reason -> LOG.warn("gave up the singleton group {}: {}", quotedPrefix, reason.getDescription()));
        deactivation.set(activation.apply(leadership));
    }

    private void warn(Status status) {
        if (status.getCode() == Status.Code.UNKNOWN || status.getCode() == Status.Code.FAILED_PRECONDITION) {
            LOG.warn(
                    "the candidate of the singleton group {} has failed: {}",
                    quotedPrefix,
                    status.getDescription(),
                    status.getCause());
        } else if (status.getCode() != Status.Code.NOT_FOUND) { // A leader logs the loss of its key itself.
            LOG.warn(
                    "cannot reach the singleton group {}, retrying: {} {}",
                    quotedPrefix,
                    status.getCode(),
                    status.getDescription());
        }
    }
}
