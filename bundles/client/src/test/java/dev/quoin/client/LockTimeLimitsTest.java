package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.CallRelay;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Requests with time limits still get the lock. */
final class LockTimeLimitsTest extends EtcdFixture {
    @Test
    void aCrowdThatMixesTtlsAndViewsKeepsItsPlaces() throws Exception {
        Ownership holder = direct.mutex("m", LONG).lock();
        List<Mutex> kinds = List.of(
                client.mutex("m", LONG),
                client.mutex("m", LONG.plusSeconds(1)),
                client.intercept(new CallRelay(call -> false)).mutex("m", LONG));
        List<CompletableFuture<Ownership>> crowd = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            crowd.add(kinds.get(i % 3).lockAsync());
        }
        awaitKeys("m/", 9);
        List<Long> places = stored("m/").stream()
                .map(KeyValue::getCreateRevision)
                .sorted()
                .skip(1)
                .toList();
        for (int i = 0; i < 18; i++) {
            crowd.remove(0).cancel(false);
        }
        holder.close();
        List<Long> tokens = new ArrayList<>();
        for (CompletableFuture<Ownership> request : crowd) {
            try (Ownership owner = request.join()) {
                tokens.add(owner.fencingToken());
            }
        }
        assertThat(tokens).containsAll(places).isSorted().doesNotHaveDuplicates();
        assertThat(stored("m/")).isEmpty();
    }

    @Test
    void aCrowdWhoseViewFailsKeepsNoPlaceFromOthers() throws Exception {
        Mutex failing = client.intercept(new CallRelay(held::add)).mutex("m", LONG);
        var admitted = Stream.generate(failing::lockAsync).limit(8).toList();
        CompletableFuture<Ownership> healthy = client.mutex("m", LONG).lockAsync();
        CompletableFuture<Ownership> later = failing.lockAsync();
        Await.until("the grants", () -> held.size() == 8);
        List.copyOf(held).forEach(grant -> grant.fail(Status.UNAVAILABLE));
        Await.until("their repetitions", () -> held.size() == 16);
        admitted.get(0).cancel(false);
        assertThat(healthy.join().isHeld()).isTrue();
        assertThat(later).isNotDone();
    }

    @Test
    void aBriefAttemptWaitsLongerOnlyForTheFirstConnection() throws Exception {
        direct.mutex("loads the classes").lock().close();
        Lock lock = holdingFirst(RangeRequest.class::isInstance).mutex("m").asLock();
        FutureTask<Boolean> attempt = new FutureTask<>(() -> lock.tryLock(1, TimeUnit.MILLISECONDS));
        new Thread(attempt).start();
        var read = held.take();
        assertThatThrownBy(() -> attempt.get(1200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        read.pass();
        assertThat(attempt.get()).isTrue();
        assertThat(client.store.connection.endpoints.firstConnection.remainingNanos())
                .isZero();
    }
}
