package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import io.grpc.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code Client.lock}, whose requests with one lease share a key, with each order of late requests and lost replies. */
final class LockTest extends EtcdFixture {
    private static boolean isPut(Object request) {
        return request instanceof TxnRequest txn && txn.getSuccess(0).hasRequestPut();
    }

    private static boolean isDelete(Object request) {
        return request instanceof TxnRequest txn && txn.getSuccess(0).hasRequestDeleteRange();
    }

    private Lease lease;

    @BeforeEach
    void grant() {
        lease = client.lease(LONG).join();
    }

    private void assertHeld(Ownership owner) throws InterruptedException {
        assertThat(direct.mutex("l").tryLock(Duration.ofMillis(300))).isEmpty();
        assertThat(owner.put("fenced", "").join()).isTrue();
        assertThat(owner.isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequestThatTimedOutLeavesTheNextOnesKeyAlone(boolean sameView) throws Exception {
        Client view = holdingFirst(LockTest::isPut);
        CompletableFuture<Ownership> first = view.lock("l", lease);
        var put = held.take();
        put.send().join();
        first.completeExceptionally(new TimeoutException());
        CompletableFuture<Ownership> again = (sameView ? view : client).lock("l", lease);
        if (!sameView) {
            again.join();
        }
        put.reply();
        assertHeld(again.join());
        again.join().close();
        awaitKeys("l/", 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateDeletionLeavesTheNextRequestsKeyAlone(boolean sameView) throws Exception {
        Client view = holdingFirst(LockTest::isDelete);
        Ownership first = view.lock("l", lease).join();
        CompletableFuture<Boolean> released = first.release();
        var deletion = held.take();
        CompletableFuture<Ownership> again = (sameView ? view : client).lock("l", lease);
        deletion.fail(Status.UNAVAILABLE);
        assertThat(ScriptedMember.failure(released)).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(again.join().fencingToken()).isGreaterThan(first.fencingToken());
        deletion.send().join();
        assertThat(first.release().join()).isFalse();
        assertHeld(again.join());
    }

    @Test
    void aPutThatArrivesAfterTheReleaseIsUndone() throws Exception {
        CompletableFuture<Ownership> request = holdingFirst(LockTest::isPut).lock("l", lease);
        var put = held.take();
        put.fail(Status.UNAVAILABLE);
        request.join().close();
        awaitKeys("l/", 0);
        assertThat(((TxnResponse) put.send().join()).getSucceeded()).isTrue();
        awaitKeys("l/", 0);
    }

    @Test
    void aHolderKeepsTheLockWhenItsSecondRequestIsCancelled() throws Exception {
        Ownership owner = client.lock("l", lease).join();
        relay.hang();
        client.lock("l", lease).cancel(false);
        relay.restore();
        assertThat(client.lock("l", lease).join().fencingToken()).isEqualTo(owner.fencingToken());
        assertHeld(owner);
    }

    @Test
    void aFutureThatIsCompletedWithAnotherValueWithdrawsBeforeItsDependentsReturn() throws Exception {
        direct.mutex("l").lock();
        CompletableFuture<Ownership> request = client.lock("l", lease);
        awaitKeys("l/", 2);
        CompletableFuture<Void> blocking = request.thenRun(() -> awaitKeys("l/", 1));
        request.complete(null);
        assertThat(blocking).isCompleted();
    }

    @Test
    void aHolderWhoseLeaseIsClosedIsToldButKeepsItsKeyUntilItReleases() throws Exception {
        Ownership owner = client.lock("l", lease).join();
        owner.onLost(failures::add);
        lease.close();
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.CANCELLED);
        assertThat(direct.mutex("l").tryLock(Duration.ofMillis(300))).isEmpty();
        assertThat(owner.release().join()).isTrue();
    }

    @Test
    void aHolderIsToldWhenARestoreBringsBackItsPredecessor(@TempDir Path directory) throws Exception {
        put("l/first", "");
        CompletableFuture<Ownership> second = client.lock("l", lease);
        awaitKeys("l/", 2);
        String snapshot = directory.resolve("snapshot").toString();
        etcd.print("snapshot", "save", snapshot);
        direct.delete("l/first").join();
        second.join().onLost(failures::add);
        relay.cut();
        etcd.kill();
        etcd.wipe();
        Files.deleteIfExists(etcd.data());
        etcd.print("snapshot", "restore", snapshot, "--data-dir=" + etcd.data());
        etcd.start();
        relay.restore();
        assertThat(failures.take().getDescription()).contains("has returned");
    }
}
