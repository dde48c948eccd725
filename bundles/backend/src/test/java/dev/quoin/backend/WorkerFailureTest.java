package dev.quoin.backend;

import static dev.quoin.backend.Transactions.append;
import static dev.quoin.backend.Transactions.files;
import static dev.quoin.backend.Transactions.lastOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.MoveProgress.Step;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.metrics.Histogram;
import dev.quoin.api.metrics.Meters;
import dev.quoin.backend.buffer.BatchQueue;
import dev.quoin.backend.buffer.Batching;
import dev.quoin.backend.buffer.EngineWriter;
import dev.quoin.backend.buffer.StoreMeters;
import dev.quoin.backend.directory.OpenEngine;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.env.LocalDisk;
import dev.quoin.itests.support.CarelessException;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Unexpected exceptions on the writer thread and the copier thread. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WorkerFailureTest extends ThreeEngines {

    @Test
    void anErrorInTheEngineFailsTheStoreAndItsCommit() throws Exception {
        try (StateStore store = active(new LocalDisk(), "").open(root)) {
            append(store, 1);
            xodus.trouble = () -> {
                throw new StackOverflowError("injected");
            };
            assertThatThrownBy(() -> store.commit(Durability.SYNCED)).hasMessageContaining("injected");
            assertThat(store.failure()).hasMessageContaining("injected");
        }
    }

    @Test
    void aCarelessExceptionInTheEngineFailsTheStoreAndItsCommit() throws Exception {
        StateStore store = active(new LocalDisk(), "").open(root);
        append(store, 1);
        xodus.trouble = CarelessException::raise;
        assertThatThrownBy(() -> store.commit(Durability.SYNCED)).hasMessageContaining("CarelessException");
        xodus.afterClose = CarelessException::raise;
        assertThatThrownBy(store::close).hasMessageContainingAll("storage engine xodus", "CarelessException");
    }

    @Test
    void aSwitchEndsAtACarelessExceptionAndItsCopyIsRemoved() throws Exception {
        ActiveStore active = active(new LocalDisk(), "");
        try (StateStore store = active.open(root)) {
            append(store, 1);
            other.trouble = CarelessException::raise;
            other.afterClose = CarelessException::raise;
            assertThatThrownBy(active.switchTo("other", null, progress -> {})::await)
                    .hasMessageContaining("CarelessException");
            assertThat(files(root)).containsExactly("active", "xodus-1");
        }
    }

    @Test
    void anEngineThatFailsAtItsFirstSnapshotIsClosed() throws Exception {
        ActiveStore active = active(new LocalDisk(), "");
        try (StateStore store = active.open(root)) {
            append(store, 1);
            other.beforeSnapshot = CarelessException::raise;
            assertThatThrownBy(active.switchTo("other", null, progress -> {})::await)
                    .hasMessageContaining("CarelessException");
            assertThat(other.open).hasValue(0);
        }
    }

    @Test
    void anEngineThatCannotTellItsSizeIsNotActivated() throws Exception {
        ActiveStore active = active(new LocalDisk(), "");
        try (StateStore store = active.open(root)) {
            append(store, 1);
            other.beforeSize = WorkerFailureTest::fail;
            assertThatThrownBy(active.switchTo("other", null, progress -> {})::await)
                    .hasMessageContaining("injected");
            assertThat(root.resolve("backend/active")).content().contains("xodus-1");
            append(store, 2);
            store.commit(Durability.SYNCED);
            assertThat(lastOf(store)).isEqualTo(2);
        }
    }

    @Test
    void theWriterEndsAlthoughItsLastTaskThrows() throws Exception {
        OpenEngine engine = new StoreDirectory(new LocalDisk(), root).open(GuardedFactory.trusted(xodus), "xodus-1");
        BatchQueue queue = new BatchQueue(Batching.of(3_600_000, 20), engine.snapshot());
        EngineWriter writer = new EngineWriter(queue, engine, new StoreMeters(Meters.NONE));
        writer.start(WorkerFailureTest::fail);
        queue.close();
        writer.awaitEnd(30_000);
        assertThat(xodus.open).hasValue(0);
    }

    @Test
    void aFailedCopyIsRemovedAlthoughClosingItThrows() throws Exception {
        ActiveStore active = active(new LocalDisk(), "");
        BackendOperations operations = new BackendOperations(offer, active, () -> "");
        try (StateStore store = active.open(root)) {
            append(store, 1);
            other.trouble = WorkerFailureTest::fail;
            other.afterClose = WorkerFailureTest::fail;
            assertThatThrownBy(operations.switchTo("other", progress -> {})::await)
                    .hasMessageContaining("injected");
            assertThat(files(root)).containsExactly("active", "xodus-1");

            other.trouble = () -> {};
            other.afterClose = () -> {};
            append(store, 2);
            assertThat(operations.switchTo("other", progress -> {}).await().step())
                    .isEqualTo(Step.DONE);
            assertThat(lastOf(store)).isEqualTo(2);
        }
    }

    @Test
    void aDefragmentationReportsItsEndAlthoughItsMetricThrows() throws Exception {
        Histogram failing = value -> fail();
        Meters meters = (Meters) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Meters.class},
                (proxy, method, arguments) -> arguments[0].equals("etcd_disk_backend_defrag_duration_seconds")
                        ? failing
                        : method.invoke(Meters.NONE, arguments));
        offer.add(xodus);
        ActiveStore active =
                new ActiveStore(new LocalDisk(), offer, new StoreMeters(meters), Batching.of(3_600_000, 20), "");
        try (BufferedStore store = (BufferedStore) active.open(root)) {
            append(store, 1);
            assertThat(store.rewrite(progress -> {}).await().step()).isEqualTo(Step.DONE);
            assertThat(store.moving()).isFalse();
        }
    }

    private static void fail() {
        throw new IllegalStateException("injected");
    }
}
