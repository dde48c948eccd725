package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.CallRelay;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MutexTest extends EtcdFixture {
    private int counter;

    @Test
    void threadsOfOneClientExcludeEachOther() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        Callable<Boolean> count = () -> {
            for (int i = 0; i < 10; i++) {
                try (Ownership held = client.mutex("m").lock()) {
                    int read = counter;
                    assertThat(held.put("counter", "" + read).join()).isTrue();
                    counter = read + 1;
                }
            }
            return true;
        };
        for (Future<Boolean> counted : threads.invokeAll(Collections.nCopies(4, count))) {
            counted.get();
        }
        threads.shutdown();
        assertThat(counter).isEqualTo(40);
    }

    @Test
    void contendsWithEtcdctlAndLeavesNothingBehind() throws Exception {
        Process rival = Etcdctl.process("--endpoints=" + etcd.endpoint(), "lock", namespace + "m")
                .start();
        Mutex mutex = client.mutex("m", LONG);
        try {
            awaitKeys("m/", 1);
            assertThat(mutex.tryLock()).isEmpty();
            assertThat(mutex.tryLock(Duration.ofMillis(200))).isEmpty();
            Thread.currentThread().interrupt();
            assertThatThrownBy(mutex::lock).isInstanceOf(InterruptedException.class);
            awaitKeys("m/", 1);
        } finally {
            rival.destroy();
        }
        Ownership owner = mutex.tryLock(LONG).orElseThrow();
        owner.close();
        LeaseTimeToLiveRequest lease =
                LeaseTimeToLiveRequest.newBuilder().setID(owner.lease().id()).build();
        Await.until(
                "the revocation",
                () -> direct.call(LeaseGrpc.getLeaseTimeToLiveMethod(), lease)
                                .join()
                                .getTTL()
                        < 0);
    }

    @Test
    void aWaiterQueuesAgainAfterItsLeaseIsLost() throws Exception {
        Ownership first = direct.mutex("m").lock();
        CompletableFuture<Ownership> second = client.mutex("m", LONG).lockAsync();
        awaitKeys("m/", 2);
        revoke(stored("m/").stream()
                .mapToLong(KeyValue::getLease)
                .filter(id -> id != first.lease().id())
                .sum());
        awaitKeys("m/", 2);
        first.close();
        assertThat(second.join().isHeld()).isTrue();
    }

    @Test
    void aHolderThatIsCutOffKnowsItBeforeTheNextOneStarts() throws Exception {
        Ownership owner = client.mutex("m", SHORT_TTL).lock();
        owner.onLost(failures::add);
        relay.cut();
        direct.mutex("m").lock();
        assertThat(owner.isHeld()).isFalse();
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void worksAndTellsOfItsLossWhileTheExecutorIsStuck() throws Exception {
        CompletableFuture<Void> unstuck = new CompletableFuture<>();
        try (Client stuck =
                builder().credentials("u", "p").executor(task -> unstuck.join()).build()) {
            Ownership owner = stuck.mutex("m", Duration.ofSeconds(3)).lock();
            owner.onLost(failures::add);
            long expiry = System.nanoTime() + owner.lease().remaining().toNanos();
            Await.until(
                    "a renewal",
                    () -> owner.isHeld()
                            && System.nanoTime() + owner.lease().remaining().toNanos() - expiry > 500_000_000);
            direct.delete(owner.key().toStringUtf8()).join();
            assertThat(failures.take().getCode()).isEqualTo(Status.Code.NOT_FOUND);
        } finally {
            unstuck.complete(null);
        }
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry") // The test is about unlock itself.
    void theLockViewIsReentrantBelongsToItsThreadAndReportsALoss() throws Exception {
        Lock lock = client.mutex("m").asLock();
        lock.lock();
        assertThat(client.mutex("m").asLock().tryLock()).isTrue();
        lock.unlock();
        assertThat(CompletableFuture.supplyAsync(lock::tryLock).join()).isFalse();
        assertThatThrownBy(CompletableFuture.runAsync(lock::unlock)::join).hasMessageContaining("does not hold");
        Ownership owner = client.mutex("m").currentOwnership().orElseThrow();
        revoke(owner.lease().id());
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
        assertThat(owner.isHeld()).isFalse();
        assertThatThrownBy(lock::lock).hasMessageContaining("was lost");
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
        assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void anAttemptWithoutAClusterDoesNotClaimThatTheLockIsHeld() throws Exception {
        relay.cut();
        try (Client cut = builder().failoverTimeout(Duration.ofMillis(50)).build()) {
            assertThatThrownBy(() -> cut.mutex("m").tryLock(Duration.ofSeconds(2)))
                    .hasMessageContaining("UNAVAILABLE: the cluster has not answered");
        }
    }

    @Test
    void closingTheClientWithdrawsWaitersAndLetsTheHoldersKeyExpire() throws Exception {
        Mutex mutex = client.mutex("m", LONG);
        Ownership owner = mutex.lock();
        CompletableFuture<Ownership> waiter = mutex.lockAsync();
        awaitKeys("m/", 2);
        client.close();
        assertThat(owner.isHeld()).isFalse();
        assertThat(ScriptedMember.failure(waiter)).isEqualTo(Status.Code.CANCELLED);
        assertThatThrownBy(mutex::lock).hasMessageContaining("the client is closed");
        awaitKeys("m/", 1);
        assertThat(stored("m/").get(0).getKey()).isEqualTo(owner.key());
    }

    @Test
    void anInterruptedThreadStillReleasesWhenItClosesItsClient() throws Exception {
        Ownership owner = client.mutex("m", LONG).lock();
        Thread.currentThread().interrupt();
        owner.close();
        client.close();
        assertThat(Thread.interrupted()).isTrue();
        awaitKeys("m/", 0);
    }

    @Test
    void refusesAnEmptyNameAndATinyTtl() {
        assertThatThrownBy(() -> client.mutex("")).hasMessageContaining("must not be empty");
        assertThatThrownBy(() -> client.mutex("m", Duration.ofMillis(10))).hasMessageContaining("one second");
    }

    @Test
    void waitersGetTheLockInTheOrderOfTheirArrival() throws Exception {
        Mutex mutex = client.mutex("m", LONG);
        Ownership owner = mutex.lock();
        List<CompletableFuture<Ownership>> waiters = new ArrayList<>();
        for (int keys = 2; keys <= 5; keys++) {
            waiters.add(mutex.lockAsync());
            awaitKeys("m/", keys);
        }
        while (!waiters.isEmpty()) {
            assertThat(waiters).noneMatch(CompletableFuture::isDone);
            owner.close();
            owner = waiters.remove(0).join();
        }
    }

    @Test
    void aFormerHoldersPutWritesNothing() throws Exception {
        Ownership former = client.mutex("m", LONG).lock();
        direct.delete(former.key().toStringUtf8()).join();
        assertThat(former.put("report", "late").join()).isFalse();
        assertThat(stored("report")).isEmpty();
    }

    @Test
    void aReleaseAndAWithdrawalDuringAnOutageAreMadeAfterIt() throws Exception {
        AtomicBoolean away = new AtomicBoolean();
        Mutex mutex = client.intercept(new CallRelay(call -> away.get() && held.add(call)))
                .mutex("m", LONG);
        Ownership owner = mutex.lock();
        CompletableFuture<Ownership> waiter = mutex.lockAsync();
        awaitKeys("m/", 2);
        away.set(true);
        waiter.cancel(false);
        CompletableFuture<Boolean> release = owner.release();
        Await.until("the failure of the release", () -> {
            held.forEach(call -> call.fail(Status.UNAVAILABLE));
            return release.isCompletedExceptionally();
        });
        assertThat(stored("m/")).hasSize(2);
        away.set(false);
        Await.until("the deletion of both keys", () -> {
            held.forEach(call -> call.fail(Status.UNAVAILABLE));
            return stored("m/").isEmpty();
        });
    }

    @Test
    void aWaiterAsksForTenSecondsThroughAnOutageButGetsARefusal() throws Exception {
        CompletableFuture<Ownership> waiter =
                client.intercept(new CallRelay(held::add)).mutex("m").lockAsync();
        for (Status answer : List.of(Status.UNAVAILABLE, Status.PERMISSION_DENIED)) {
            var grant = held.take();
            assertThat(((LeaseGrantRequest) grant.message()).getTTL()).isEqualTo(10);
            grant.fail(answer);
        }
        assertThat(ScriptedMember.failure(waiter)).isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    @Test
    void aCrowdWhoseOldestRequestsGiveUpKeepsItsPlacesAndItsOrder() throws Exception {
        Ownership holder = direct.mutex("m", LONG).lock();
        List<CompletableFuture<Ownership>> crowd = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            crowd.add(client.mutex("m", LONG).lockAsync());
        }
        awaitKeys("m/", 9);
        List<Long> places = stored("m/").stream()
                .map(KeyValue::getCreateRevision)
                .sorted()
                .skip(1)
                .toList();
        for (int i = 0; i < 20; i++) {
            crowd.remove(i % 3).cancel(false);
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
    void aPlaceIsNotPassedToAnotherViewAnotherTtlOrACandidate() throws Exception {
        Map<String, Function<String, CompletableFuture<?>>> strangers = Map.of(
                "view",
                        name -> client.intercept(new CallRelay(call -> false))
                                .mutex(name, LONG)
                                .lockAsync(),
                "ttl", name -> client.mutex(name, LONG.plusSeconds(1)).lockAsync(),
                "candidate",
                        name -> CompletableFuture.completedFuture(
                                client.leadership(name).ttl(LONG).start()));
        for (String name : strangers.keySet()) {
            long first = direct.mutex(name, LONG).lock().fencingToken();
            List<CompletableFuture<Ownership>> crowd = Stream.generate(client.mutex(name, LONG)::lockAsync)
                    .limit(8)
                    .toList();
            var unused = strangers.get(name).apply(name);
            awaitKeys(name + "/", 9);
            crowd.get(0).cancel(false);
            Await.until(
                    "a key of its own for the " + name,
                    () -> stored(name + "/").stream().anyMatch(key -> key.getCreateRevision() > first + 8));
        }
    }

    @Test
    void waitersGetTheirTurnWhileOnlyTheirWatchesAreOnAStalledMember() throws Exception {
        client.store.connection.settings.checkInterval = Duration.ofMillis(20);
        ScriptedMember stalled = new ScriptedMember();
        Client balancedByCall = client.intercept(new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return (method.equals(WatchGrpc.getWatchMethod()) ? stalled : next).newCall(method, options);
            }
        });
        List<Ownership> holders = List.of(
                direct.mutex("w/a", LONG).lock(), direct.mutex("w/b", LONG).lock());
        var mutex = balancedByCall.mutex("w/a", LONG).lockAsync();
        var withALease = balancedByCall.lock("w/b", client.lease(LONG).join());
        awaitKeys("w/", 4);
        holders.forEach(Ownership::close);
        Await.until("both turns", () -> mutex.isDone() && withALease.isDone());
        assertThat(List.of(mutex.join(), withALease.join())).allMatch(Ownership::isHeld);
    }

    @Test
    void aRequestWhoseLeaseEndsBeforeItsPutTakesAnother() throws Exception {
        var request =
                holdingFirst(TxnRequest.class::isInstance).mutex("m", LONG).lockAsync();
        var put = held.take();
        revoke(((TxnRequest) put.message()).getSuccess(0).getRequestPut().getLease());
        put.pass();
        assertThat(request.join().isHeld()).isTrue();
    }

    @Test
    void lockInterruptiblyTakesTheLock() throws Exception {
        client.mutex("m", LONG).asLock().lockInterruptibly();
        assertThat(stored("m/")).hasSize(1);
    }
}
