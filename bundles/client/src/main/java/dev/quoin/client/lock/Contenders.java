package dev.quoin.client.lock;

import com.google.protobuf.ByteString;
import dev.quoin.client.lease.RenewedLease;
import dev.quoin.client.reconcile.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The contenders of one client, by key. Requests with the same name and lease have the same key, so one request's clean-up could
 * delete what another holds. Those of one view therefore share a contender, and the contenders of different views take turns.
 */
public final class Contenders {
    private final Map<ByteString, List<Contender>> byKey = new HashMap<>();
    private final Map<ByteString, LocalQueue> byName = new HashMap<>();

    /** Queues a claim, and returns what withdraws it, also after it was granted. Any thread may call both. */
    public Runnable enqueue(Store store, QueueKeys keys, RenewedLease lease, ByteString value, Claim claim) {
        CompletableFuture<Contender> contender = new CompletableFuture<>();
        store.transport.loop.execute(() -> {
            contender.complete(of(store, keys, lease));
            contender.join().add(claim, value);
        });
        return () -> store.transport.loop.execute(() -> contender.join().withdraw(claim));
    }

    LocalQueue queueOf(Store store, QueueKeys keys) {
        return byName.computeIfAbsent(
                store.prefix.concat(keys.prefix()), name -> new LocalQueue(() -> byName.remove(name)));
    }

    Contender of(Store store, QueueKeys keys, RenewedLease lease) {
        List<Contender> siblings =
                byKey.computeIfAbsent(store.prefix.concat(keys.keyOf(lease)), key -> new ArrayList<>(1));
        for (Contender sibling : siblings) {
            if (sibling.serves(store, lease)) {
                return sibling;
            }
        }
        Contender contender = new Contender(store, keys, lease, this, siblings);
        siblings.add(contender);
        contender.start();
        return contender;
    }

    List<Contender> withKey(ByteString absoluteKey) {
        return byKey.getOrDefault(absoluteKey, List.of());
    }

    void remove(ByteString absoluteKey, Contender contender) {
        byKey.computeIfPresent(absoluteKey, (key, siblings) -> {
            siblings.remove(contender);
            return siblings.isEmpty() ? null : siblings;
        });
    }
}
