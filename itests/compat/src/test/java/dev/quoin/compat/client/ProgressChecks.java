package dev.quoin.compat.client;

import dev.quoin.client.Client;
import dev.quoin.client.Leadership;
import dev.quoin.client.Ownership;
import dev.quoin.client.PrefixCache;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.CallRelay;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Careful callers beside the careless ones. While a quorum serves and they can reach it, a free lock is taken, somebody leads and
 * a cache catches up within {@link #BOUND}, and a lease of the default TTL is kept. It uses only the API of release 1.2.0.
 */
final class ProgressChecks implements AutoCloseable {
    /** The client needs about 7 s. The rest is for a balancer that chooses the stalled member again, and for a busy machine. */
    static final Duration BOUND = Duration.ofSeconds(15);

    private static final int CROWD = 12;
    private static final int KEYS_OF_A_CLIENT_MAX = 8;

    private final Mischief mischief;
    private final String who;
    private final Client connected;
    private final Client client;
    private final Client direct;
    private final Ownership kept;
    private final Ownership rival;
    private final Leadership leader;
    private final Leadership candidate;
    private final PrefixCache cache;
    private final List<CompletableFuture<Boolean>> crowd = new ArrayList<>();

    /** Takes over a client, and has it wait for a lock, for leadership and for changes. */
    ProgressChecks(Mischief mischief, String who, Client connected, Client healthy) throws InterruptedException {
        this.mischief = mischief;
        this.who = who;
        this.connected = connected;
        String prefix = mischief.prefix + UUID.randomUUID() + "/";
        client = connected.namespace(prefix);
        direct = healthy.namespace(prefix);
        kept = client.mutex("kept").lock();
        rival = direct.mutex("lock").lock();
        leader = direct.leadership("leader").start();
        mischief.eventually("the first candidate leads", leader::isLeader);
        candidate = client.leadership("leader").onFailure(failure -> {}).start();
        cache = client.cache("data/").onFailure(failure -> {}).start();
        for (int i = 0; i < CROWD; i++) {
            crowd.add(client.mutex("lock").lockAsync().thenCompose(Ownership::release));
        }
        mischief.eventually(
                "the callers wait",
                () -> cache.isFollowing() && keys("leader/") == 2 && keys("lock/") > KEYS_OF_A_CLIENT_MAX);
        poll();
        mischief.check(keys("lock/") <= 1 + KEYS_OF_A_CLIENT_MAX, "a crowd stands in the cluster's queue");
    }

    private int keys(String prefix) {
        return BasicCallers.stored(direct, prefix).size();
    }

    private void poll() throws InterruptedException {
        Client observed = client.intercept(new CallRelay(call -> {
            mischief.check(call.message() instanceof RangeRequest, "a brief tryLock of a held lock writes");
            return false;
        }));
        mischief.check(!observed.mutex("kept").asLock().tryLock(300, TimeUnit.MILLISECONDS), "two callers hold kept");
    }

    /** Frees what the callers wait for. */
    void release() {
        rival.close();
        leader.close();
        Await.answer("a put", () -> direct.put("data/key", "").join());
    }

    /** Returns what has not happened yet. */
    List<String> missing() {
        return Map.of(
                        "a free lock is not taken",
                        crowd.stream().anyMatch(turn -> turn.isDone() && !turn.isCompletedExceptionally()),
                        "nobody leads",
                        candidate.isLeader(),
                        "a cache is stale",
                        cache.size() == 1,
                        "a lease is lost",
                        kept.isHeld())
                .entrySet()
                .stream()
                .filter(check -> !check.getValue())
                .map(check -> check.getKey() + " with " + who)
                .toList();
    }

    @Override
    public void close() {
        mischief.eventually("the crowd is served", () -> crowd.stream().allMatch(CompletableFuture::isDone));
        connected.close();
    }
}
