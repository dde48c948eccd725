package dev.quoin.compat.client;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.client.Ownership;
import dev.quoin.client.Watch;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Careless callers of locks, elections, watches and mirrors. They use only the API of release 1.0.0. */
final class BasicCallers {
    private final Mischief mischief;
    private final Client client;
    private final Client direct;
    private final List<Follower> followers = new CopyOnWriteArrayList<>();
    private volatile List<KeyValue> mirrored;

    BasicCallers(Mischief mischief, Client client, Client direct) {
        this.mischief = mischief;
        this.client = mischief.unreliable(client);
        this.direct = direct;
        String own = "client-" + mischief.count("clients").incrementAndGet();
        for (int i = 0; i < 2; i++) {
            // The lease outlives the run, so that only the client can remove a key.
            Lease lease = client.lease(Duration.ofHours(1)).join();
            for (String lock : List.of("shared", "pair-" + i, own, own + "-alone-" + i)) {
                mischief.caller(() -> contend(lock, lease));
            }
        }
        mischief.caller(this::changeWatches);
        this.client.mirror(
                Keys.of(mischief.prefix + "data/"),
                entries -> {
                    mischief.misbehave();
                    mirrored = entries;
                },
                failure -> mischief.misbehave());
    }

    private void contend(String lock, Lease lease) {
        String name = mischief.prefix + "locks/" + lock;
        mischief.impatiently(
                        mischief.oneIn(2)
                                ? client.lock(name, lease)
                                : client.election(name).campaign(lease, Keys.of("v")))
                .ifPresent(owner -> {
                    mischief.workUnder(lock, lease::isAlive);
                    requireStillHeld(owner);
                    CompletableFuture<Boolean> released = owner.release();
                    if (mischief.oneIn(3)) {
                        released.cancel(true);
                    }
                    if (mischief.oneIn(3)) {
                        mischief.later(() -> owner.release().cancel(false));
                    }
                });
    }

    /** A rival need not come in time to show that it could have taken the lock. */
    private void requireStillHeld(Ownership owner) {
        TxnRequest fenced = TxnRequest.newBuilder().addCompare(owner.fence()).build();
        boolean held = direct.txn(fenced)
                .handle((response, failure) -> failure != null || response.getSucceeded())
                .join();
        mischief.check(held, "a lock is free while its holder runs");
    }

    /** There are more watches than streams. */
    private void changeWatches() {
        followers.removeIf(follower -> follower.watch.done().isDone() && follower.endedForAReason());
        while (followers.size() < 40) {
            followers.add(new Follower());
        }
        mischief.pause(mischief.millis());
        followers.remove(mischief.random.nextInt(followers.size())).watch.close();
    }

    void verify() {
        mischief.eventually(
                "the watches are created",
                () -> followers.stream()
                        .allMatch(follower -> follower.watch.created().isDone()));
        long last = Await.answer(
                        "a put",
                        () -> direct.put(mischief.prefix + "data/counter", "").join())
                .getHeader()
                .getRevision();
        mischief.eventually(
                "each watch continues or ends",
                () -> followers.stream()
                        .allMatch(follower -> follower.watch.done().isDone()
                                ? follower.endedForAReason()
                                : follower.seen.getModRevision() >= last));
        mischief.eventually(
                "the mirror equals the store",
                () -> stored(direct, mischief.prefix + "data/").equals(mirrored));
    }

    static List<KeyValue> stored(Client direct, String prefix) {
        return direct.range(Keys.rangeOfPrefix(Keys.of(prefix)).build()).join().getKvsList();
    }

    /** Watches a key that is never deleted, so that its versions show a gap or a repetition. */
    private final class Follower {
        volatile KeyValue seen = KeyValue.getDefaultInstance();
        final boolean careless = mischief.oneIn(4);
        final Watch watch = client.watch(
                Keys.watchOfPrefix(Keys.of(mischief.prefix + "data/counter")).build(), this::accept);

        private void accept(WatchResponse response) {
            for (Event event : response.getEventsList()) {
                if (careless) {
                    mischief.misbehave();
                }
                mischief.check(
                        seen.getVersion() == 0 || event.getKv().getVersion() == seen.getVersion() + 1,
                        "a watch has a gap");
                seen = event.getKv();
                mischief.count("events").incrementAndGet();
            }
        }

        boolean endedForAReason() {
            String reason = watch.done()
                    .handle((closed, failure) -> String.valueOf(failure))
                    .join();
            mischief.check(
                    reason.contains("compacted") || (careless && reason.contains(Mischief.INJECTED)),
                    "a watch got " + reason);
            return true;
        }
    }
}
