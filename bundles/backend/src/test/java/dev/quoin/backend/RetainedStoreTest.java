package dev.quoin.backend;

import static dev.quoin.backend.Transactions.get;
import static dev.quoin.backend.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.env.LocalDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member ends, and the next one of the same process goes on with its store. */
@Timeout(60)
class RetainedStoreTest extends ThreeEngines {

    private ActiveStore active;
    private StateStore store;

    @BeforeEach
    void open() throws BackendException {
        active = active(new LocalDisk(), "xodus");
        store = active.open(root);
        store.checkpointBy(watcher -> {});
    }

    private Path files() {
        return root.resolve(StoreDirectory.FOLDER).resolve("xodus-1");
    }

    @Test
    void isTheNextOnesAtOnceWithWhatNeverReachedTheEngine() throws BackendException {
        put(store, "buffered");
        active.leaveOpen(store, root);

        StateStore next = active.open(root);

        assertThat(next).isSameAs(store);
        assertThat(get(next)).isEqualTo("buffered");
        next.close();
        assertThat(get(active.open(root))).isEqualTo("buffered");
    }

    @Test
    void doesNotCountAsOpenMeanwhile() throws BackendException {
        active.leaveOpen(store, root);

        assertThat(active.current()).isNull();
        assertThatThrownBy(() -> active.switchTo("other", null, progress -> {}))
                .isInstanceOf(MoveRefusedException.class)
                .hasMessageContaining("is not serving");
    }

    @Test
    void isClosedForAnotherDirectoryAndKeepsItsFiles() throws Exception {
        put(store, "kept");
        active.leaveOpen(store, root);
        Path elsewhere = Files.createDirectory(root.resolve("elsewhere"));

        active.open(elsewhere).close();

        assertThat(files()).isDirectory();
        assertThat(get(active.open(root))).isEqualTo("kept");
    }

    @Test
    void isClosedWithTheBackend() throws BackendException {
        put(store, "kept");
        active.leaveOpen(store, root);

        active.close();

        assertThatThrownBy(store::begin).hasMessageContaining("closed");
        assertThat(files()).isDirectory();
    }

    @Test
    void isClosedWhereSomebodyStillWrites() throws Exception {
        StoreTxn held = store.begin();
        Thread ending = new Thread(() -> {
            try {
                active.leaveOpen(store, root);
            } catch (BackendException e) {
                throw new AssertionError(e);
            }
        });
        ending.start();
        while (ending.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        held.end();
        ending.join();

        assertThatThrownBy(store::begin).hasMessageContaining("closed");
    }

    @Test
    void isDiscardedWithItsDirectory() throws BackendException {
        put(store, "old");
        active.leaveOpen(store, root);

        active.discard(root);

        assertThat(get(active.open(root))).isEmpty();
    }

    @Test
    void keepsWhatAnEngineWithoutFilesHolds() throws BackendException {
        active.switchTo("memory", null, progress -> {}).await();
        put(store, "in memory only");
        active.leaveOpen(store, root);

        assertThat(get(active.open(root))).isEqualTo("in memory only");
    }
}
