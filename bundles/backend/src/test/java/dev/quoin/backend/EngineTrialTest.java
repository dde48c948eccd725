package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.MoveCanceledException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.backend.migration.Migration;
import dev.quoin.env.LocalDisk;
import dev.quoin.itests.support.CarelessException;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A new engine takes every write while the old one serves. */
class EngineTrialTest extends ThreeEngines {
    private final ActiveStore active = active(new LocalDisk(), "");

    private Migration onTrial(StateStore store) throws Exception {
        Transactions.append(store, 1);
        Migration.Trial trial = Migration.Trial.of(Duration.ofHours(1));
        Migration move = active.switchTo("Other", null, trial, progress -> {});
        await().pollInterval(Duration.ofMillis(5)).until(() -> {
            Transactions.put(store, "v");
            store.commit(Durability.BUFFERED);
            return trial.calls().requests() > 0;
        });
        Transactions.append(store, 2);
        store.commit(Durability.SYNCED);
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> other.stored(root.resolve("backend/other-2")).count(Bucket.KEY) == 2);
        assertThat(root.resolve("backend/active")).content().contains("xodus-1");
        return move;
    }

    static Stream<Arguments> failures() {
        return Stream.of(
                Arguments.of("a/B", new NoClassDefFoundError("a/B")),
                Arguments.of("IOException", new IOException()),
                Arguments.of("UnprintableException", Named.of("unprintable", new CarelessException())));
    }

    @ParameterizedTest
    @MethodSource("failures")
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void anEngineThatFailsIsDroppedAndNoWriteFails(String reported, Throwable failure) throws Exception {
        try (StateStore store = active.open(root)) {
            Migration move = onTrial(store);
            other.trouble = () -> {
                throw CarelessException.undeclared(failure);
            };
            other.afterClose = CarelessException::raise;
            Transactions.append(store, 3);
            store.commit(Durability.SYNCED);

            assertThatThrownBy(move::await)
                    .hasMessageContaining("failed in its trial")
                    .hasMessageContaining(reported);
            assertThat(store.engine()).isEqualTo("xodus");
            assertThat(Transactions.lastOf(store)).isEqualTo(3);
            Transactions.awaitFiles(root, "active", "xodus-1");
        }
    }

    @Test
    void aStoreThatClosesDuringTheTrialOpensWholeOnTheOldEngine() throws Exception {
        try (StateStore store = active.open(root)) {
            onTrial(store);
        }
        assertThat(other.open).hasValue(0);
        try (StateStore store = active.open(root)) {
            assertThat(store.engine()).isEqualTo("xodus");
            assertThat(Transactions.lastOf(store)).isEqualTo(2);
        }
    }

    @Test
    void noReaderSeesTheCopyOrKeepsItOpen() throws Exception {
        try (StateStore store = active.open(root)) {
            Migration move = onTrial(store);
            other.damage(root.resolve("backend/other-2"), Bucket.KEY, Transactions.revision(1));
            assertThat(Transactions.lastOf(store)).isEqualTo(2);
            try (BackendSnapshot pinned = store.pin()) {
                move.cancel();
                assertThatThrownBy(move::await).isInstanceOf(MoveCanceledException.class);
                assertThat(other.open).hasValue(0);
                assertThat(pinned.count(Bucket.KEY)).isEqualTo(2);
            }
        }
    }

    @Test
    void anEngineThatPassesKeepsEveryWrite() throws Exception {
        long last = 0;
        try (StateStore store = active.open(root)) {
            Migration move = active.switchTo("other", null, Migration.Trial.of(Duration.ofMillis(200)), progress -> {});
            while (!move.await(1_000_000)) {
                Transactions.append(store, ++last);
            }
            Transactions.awaitFiles(root, "active", "other-2");
        }
        try (StateStore store = active.open(root)) {
            assertThat(store.engine()).isEqualTo("other");
            assertThat(Transactions.lastOf(store)).isEqualTo(last);
        }
    }
}
