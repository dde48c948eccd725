package dev.quoin.benchmark;

import dev.quoin.client.Client;
import dev.quoin.itests.support.Await;
import io.etcd.jetcd.ByteSequence;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** The Java client's lock, on one member. Holders release it at once. */
final class RecipeRows {
    private static final int CROWD = 2_000;
    private static final int CANDIDATES = 3;

    private final Pair pair;
    private final long millis;

    /** Takes a lock and releases it. */
    private interface Turn {
        void take() throws InterruptedException, ExecutionException;
    }

    RecipeRows(Pair pair) {
        this.pair = pair;
        millis = pair.options().scaled(10_000);
    }

    void run() throws IOException, InterruptedException {
        try (ServerProcess etcd = ServerProcess.start(pair.etcd(), Options.BOTH_CPUS, false);
                ServerProcess quoin = ServerProcess.start(pair.quoin(), Options.BOTH_CPUS, false)) {
            Function<Subject, String> url = subject ->
                    "http://127.0.0.1:" + pair.choose(subject, etcd, quoin).port();
            for (int i = 0; i < pair.options().warmUps(4); i++) {
                var unusedWarmUp = besideJetcd(url.apply(pair.quoin()));
            }
            int rounds = pair.options().rounds;
            pair.inTurn(
                    rounds,
                    List.of("hand-overs/s, two clients", "hand-overs/s, two of jetcd", "two clients ÷ jetcd"),
                    subject -> besideJetcd(url.apply(subject)));
            pair.inTurn(
                    rounds,
                    List.of("hand-overs/s, 2,000 threads", "hand-overs/s, two threads", "2,000 threads ÷ two"),
                    subject -> crowd(url.apply(subject)));
            pair.inTurn(1, List.of("revisions/s, three idle Spring candidates"), subject ->
                    new double[] {idleCandidates(url.apply(subject))});
        }
    }

    private static Client connect(String url) {
        return Client.builder().endpoints(url).build();
    }

    private static Turn turn(Client client, String name) {
        Lock lock = client.mutex(name).asLock();
        return () -> {
            lock.lockInterruptibly();
            lock.unlock();
        };
    }

    /** The lease is kept for all turns. */
    private static Turn turn(io.etcd.jetcd.Client client, String name) {
        long lease = client.getLeaseClient().grant(3600).join().getID();
        var locks = client.getLockClient();
        ByteSequence bytes = ByteSequence.from(name, StandardCharsets.UTF_8);
        return () -> locks.unlock(locks.lock(bytes, lease).get().getKey()).get();
    }

    private double[] crowd(String url) throws InterruptedException {
        try (Client client = connect(url)) {
            double two = rate(Collections.nCopies(2, turn(client, newName())));
            double many = rate(Collections.nCopies(pair.options().width(CROWD), turn(client, newName())));
            return new double[] {many, two, many / two};
        }
    }

    private double[] besideJetcd(String url) throws InterruptedException {
        try (Client a = connect(url);
                Client b = connect(url);
                var c = io.etcd.jetcd.Client.builder().endpoints(url).build();
                var d = io.etcd.jetcd.Client.builder().endpoints(url).build()) {
            String name = newName();
            double ours = rate(List.of(turn(a, name), turn(b, name)));
            String other = newName();
            double jetcd = rate(List.of(turn(c, other), turn(d, other)));
            return new double[] {ours, jetcd, ours / jetcd};
        }
    }

    private static String newName() {
        return UUID.randomUUID().toString();
    }

    /** Repeats each turn on a thread of its own, and returns the turns a second. */
    private double rate(List<Turn> turns) throws InterruptedException {
        AtomicLong taken = new AtomicLong();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<?>> loops = new ArrayList<>();
            for (Turn turn : turns) {
                loops.add(threads.submit(() -> {
                    while (true) {
                        turn.take();
                        taken.incrementAndGet();
                    }
                }));
            }
            Thread.sleep(millis / 5);
            long before = taken.get();
            long began = System.nanoTime();
            Thread.sleep(millis);
            double rate = (taken.get() - before) * 1e9 / (System.nanoTime() - began);
            for (Future<?> loop : loops) {
                if (loop.isDone()) {
                    loop.get();
                }
            }
            return rate;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a lock has failed", e);
        } finally {
            threads.shutdownNow();
            var unused = threads.awaitTermination(1, TimeUnit.MINUTES);
        }
    }

    private double idleCandidates(String url) throws InterruptedException {
        List<LockRegistryLeaderInitiator> candidates = new ArrayList<>();
        try (Client client = connect(url)) {
            try {
                for (int i = 0; i < CANDIDATES; i++) {
                    candidates.add(new LockRegistryLeaderInitiator(
                            key -> client.mutex(key.toString()).asLock()));
                    candidates.get(i).start();
                }
                Await.until(
                        "a leader",
                        () -> candidates.stream()
                                .anyMatch(candidate -> candidate.getContext().isLeader()));
                // Those that found the lock free too withdraw after their first wait.
                Thread.sleep(2 * LockRegistryLeaderInitiator.DEFAULT_HEART_BEAT_TIME);
                long before = revision(client);
                Thread.sleep(millis);
                return (revision(client) - before) * 1e3 / millis;
            } finally {
                candidates.forEach(LockRegistryLeaderInitiator::stop);
            }
        }
    }

    private static long revision(Client client) {
        return client.delete("absent").join().getHeader().getRevision();
    }
}
