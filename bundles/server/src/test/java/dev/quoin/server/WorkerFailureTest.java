package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.fixture.WiredPeers;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Errors on the threads of a whole member. */
@Timeout(240)
@Execution(ExecutionMode.CONCURRENT)
final class WorkerFailureTest {

    private WiredMember alone;

    @BeforeEach
    void start() throws Exception {
        alone = WiredMember.start(
                new CrashableDisk(),
                new WiredPeers(new SystemClock()),
                new KeptBackend(),
                WiredMember.settings("a", "a=http://a:1"));
        alone.ready.get(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void close() {
        alone.close();
    }

    @Test
    void anExceptionInTheRaftLoopStopsTheMember() throws Exception {
        alone.member.loop().inspect(raft -> {
            throw new IllegalStateException("injected");
        });
        assertThat(alone.fatal.get(60, TimeUnit.SECONDS)).hasStackTraceContaining("injected");
    }

    @Test
    void anExceptionInTheApplyLoopStopsTheMember() throws Exception {
        alone.member.loop().betweenApplies(() -> {
            throw new IllegalStateException("injected");
        });
        assertThat(alone.fatal.get(60, TimeUnit.SECONDS)).hasStackTraceContaining("injected");
    }

    @Test
    void aFailedSyncOfTheWalStopsTheMember() throws Exception {
        alone.stalling.failSyncs();
        var unused = alone.put("k", "v");
        assertThat(alone.fatal.get(60, TimeUnit.SECONDS)).hasStackTraceContaining("injected");
    }

    @Test
    void aCheckpointFollowsOneThatThrewAnUncheckedException() throws Exception {
        failOneCheckpoint(new IllegalStateException("injected"));
        Await.until("a checkpoint", () -> {
            assertThat(alone.fatal).isNotDone();
            alone.member.loop().betweenApplies(alone.member.consensus().snapshots()::cutLog);
            alone.putAndWait("k", "v");
            return alone.disk.list(Path.of("/a/member/snap")).stream().anyMatch(name -> name.endsWith(".checkpoint"));
        });
    }

    @Test
    void aFailedCheckpointStopsAMemberWhoseStoreIsNotDurable() throws Exception {
        ((MapStore) alone.member.state().store()).pretendNotDurable();
        failOneCheckpoint(new IllegalStateException("injected"));
        assertThat(alone.fatal.get(60, TimeUnit.SECONDS)).hasMessage("injected");
    }

    @Test
    void anErrorOnTheCheckpointThreadStopsTheMember() throws Exception {
        failOneCheckpoint(new StackOverflowError("injected"));
        assertThat(alone.fatal.get(60, TimeUnit.SECONDS)).hasMessage("injected");
    }

    @Test
    void theNextPurgeDeletesWhatAFailedOneHasLeft() throws Exception {
        Path leftover = Path.of("/a/member/snap/0000000000000001-0000000000000001.snap.tmp");
        CompletableFuture<Boolean> failed = alone.stalling.failOneDeletion(leftover);
        alone.disk.create(leftover).close();
        alone.member.consensus().snapshots().purgeSoon();
        failed.get(60, TimeUnit.SECONDS);

        alone.member.consensus().snapshots().purgeSoon();
        Await.until("the second purge", () -> !alone.disk.exists(leftover));
        assertThat(alone.fatal).isNotDone();
    }

    /** Asks for a checkpoint, and returns when its first scan of the store has thrown {@code failure}. */
    private void failOneCheckpoint(Throwable failure) throws Exception {
        CompletableFuture<Boolean> thrown = new CompletableFuture<>();
        MapStore store = (MapStore) alone.member.state().store();
        store.wrapPins(pinned -> (BackendSnapshot) Proxy.newProxyInstance(
                BackendSnapshot.class.getClassLoader(),
                new Class<?>[] {BackendSnapshot.class},
                (proxy, method, arguments) -> {
                    boolean saving = Thread.currentThread().getName().startsWith("quoin-checkpoint-writer");
                    if (saving && method.getName().equals("scan") && thrown.complete(true)) {
                        throw failure;
                    }
                    return method.invoke(pinned, arguments);
                }));
        alone.member.loop().betweenApplies(alone.member.consensus().snapshots()::cutLog);
        var unused = alone.put("k", "v");
        thrown.get(60, TimeUnit.SECONDS);
    }
}
