package dev.quoin.compat.client;

import dev.quoin.client.CacheEvent;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Leadership;
import dev.quoin.client.Mutex;
import dev.quoin.client.Ownership;
import dev.quoin.client.PrefixCache;
import dev.quoin.client.Registration;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/** Careless callers of mutexes, leadership, a registration and a cache. */
final class RecipeCallers {
    private static final Duration SHORT_TTL = Duration.ofSeconds(2);
    private static final Duration LONG_TTL = Duration.ofHours(1);

    private final Mischief mischief;
    private final Client client;
    private final Client direct;
    private final PrefixCache cache;
    private final Registration registration;
    private final Map<String, KeyValue> fromEvents = new ConcurrentSkipListMap<>();
    private final Set<Object> working = ConcurrentHashMap.newKeySet();
    private volatile Leadership leadership;
    private volatile String registered = "first";
    private final String key = "data/" + UUID.randomUUID();

    RecipeCallers(Mischief mischief, Client client, Client direct, Supplier<Client> processes) {
        this.mischief = mischief;
        this.client = mischief.unreliable(client).namespace(mischief.prefix);
        this.direct = direct.namespace(mischief.prefix);
        cache = this.client
                .cache("data/")
                .onChange(this::onChange)
                .onFailure(failure -> {})
                .start();
        registration = this.client
                .registration(key, registered)
                .ttl(SHORT_TTL)
                .onFailure(failure -> {})
                .start();
        leadership = candidate();
        mischief.caller(() -> lock("own"));
        mischief.caller(() -> lock(mischief.oneIn(2) ? "own" : "shared"));
        mischief.caller(this::meddle);
        mischief.caller(() -> die(processes.get()));
    }

    private void lock(String name) {
        Mutex mutex = client.mutex("locks/" + name, mischief.oneIn(2) ? SHORT_TTL : LONG_TTL);
        if (mischief.oneIn(3)) {
            mischief.impatiently(mutex.lockAsync()).ifPresent(owner -> use(name, owner));
            return;
        }
        FutureTask<Boolean> attempt = new FutureTask<>(() -> {
            if (mischief.oneIn(2)) {
                mutex.tryLock(Duration.ofMillis(4L * mischief.millis())).ifPresent(owner -> use(name, owner));
            } else {
                mutex.asLock().lockInterruptibly();
                mischief.workUnder(name, mutex.currentOwnership().orElseThrow()::isHeld);
                mutex.asLock().unlock();
            }
            return true;
        });
        if (mischief.oneIn(2)) {
            mischief.later(() -> attempt.cancel(true));
        }
        attempt.run();
        try {
            if (!Thread.interrupted() && !attempt.isCancelled()) {
                attempt.get();
            }
        } catch (ExecutionException | InterruptedException e) {
            String text = e.toString();
            mischief.check(text.contains("was lost while") || text.contains("has not answered"), "a mutex threw " + e);
        }
    }

    private void use(String name, Ownership owner) {
        try (owner) {
            mischief.workUnder(name, owner::isHeld);
        }
    }

    /** An application that ends at any step, and releases nothing. */
    private void die(Client process) {
        try (process) {
            var unused = process.mutex(mischief.prefix + "locks/dying", SHORT_TTL)
                    .lockAsync()
                    .thenAccept(owner -> mischief.enter("dying", owner::isHeld));
            process.registration(mischief.prefix + "locks/registered", "")
                    .ttl(SHORT_TTL)
                    .onFailure(failure -> {})
                    .start();
            mischief.pause(mischief.millis());
        }
        mischief.pause(500);
    }

    private Leadership candidate() {
        Object work = new Object();
        return client.leadership("locks/leader")
                .ttl(SHORT_TTL)
                .onGained(owner -> {
                    mischief.check(working.add(work), "onGained ran twice without onLost");
                    mischief.enter("leader", owner::isHeld);
                    mischief.misbehave();
                })
                .onLost(() -> {
                    working.remove(work);
                    mischief.misbehave();
                })
                .onFailure(failure -> {})
                .start();
    }

    private void meddle() {
        mischief.pause(mischief.millis());
        switch (mischief.random.nextInt(6)) {
            case 0 -> leadership.resign();
            case 1 -> {
                leadership.closeAsync().cancel(true);
                leadership = candidate();
            }
            case 2 -> {
                registered = "" + mischief.random.nextInt(3);
                registration.update(registered);
            }
            case 3 -> direct.delete(key).join();
            default -> readOwnWrite();
        }
    }

    private void readOwnWrite() {
        long written = direct.put("data/written", "").join().getHeader().getRevision();
        long later = direct.put("outside", "").join().getHeader().getRevision();
        mischief.impatiently(cache.reached(later))
                .ifPresent(reached -> mischief.check(
                        cache.get("data/written").orElseThrow().getModRevision() >= written,
                        "a cache lacks a revision that it has reached"));
    }

    private void onChange(CacheEvent event) {
        KeyValue before = event.current().isPresent()
                ? fromEvents.put(event.key(), event.current().get())
                : fromEvents.remove(event.key());
        mischief.check(
                event.previous().equals(Optional.ofNullable(before)), "a cache's event does not follow the last");
        long version = before == null ? 0 : before.getVersion();
        mischief.check(
                event.isMerged() || event.current().stream().allMatch(entry -> entry.getVersion() == version + 1),
                "a cache's events have a gap");
        mischief.misbehave();
    }

    boolean leads() {
        return leadership.isLeader();
    }

    void verify() {
        mischief.eventually(
                "the registration has its value",
                () -> direct.get(key).join().map(KeyValue::getValue).equals(Optional.of(Keys.of(registered))));
        mischief.eventually("the cache and its events equal the store", () -> {
            List<KeyValue> stored = BasicCallers.stored(direct, "data/");
            return cache.isFollowing()
                    && cache.entries().equals(stored)
                    && List.copyOf(fromEvents.values()).equals(stored);
        });
        leadership.close();
        mischief.eventually("each leader is told of its loss", working::isEmpty);
    }
}
