package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Opening, replacing and discarding a store whose marker is missing, damaged or cannot be replaced. */
class MarkerFailureTest extends ThreeEngines {
    private final FailingRename disk = new FailingRename();
    private final ActiveStore active = active(disk, "");

    @BeforeEach
    void createStore() throws Exception {
        try (StateStore store = active.open(root)) {
            Transactions.put(store, "old");
        }
    }

    @Test
    void aStoreWithoutItsMarkerIsRefusedAndKept() throws Exception {
        byte[] saved = Files.readAllBytes(marker());
        Files.delete(marker());
        assertThat(active.exists(root)).isTrue();
        assertThatThrownBy(() -> active.open(root))
                .isInstanceOf(DamagedStoreException.class)
                .hasMessageContaining("marker is missing");
        Files.write(marker(), saved);
        assertOpensWith("old");
    }

    @Test
    void aStoreWithADamagedMarkerIsKeptUntilItsReplacementIsActive() throws Exception {
        Files.write(marker(), new byte[1 << 16]);
        try (StateStore next = active.openNext(root)) {
            Transactions.put(next, "new");
            assertThat(Transactions.files(root)).containsExactly("active", "xodus-1", "xodus-2");
            active.activate(next);
            assertThat(Transactions.files(root)).containsExactly("active", "xodus-2");
        }
        assertOpensWith("new");
    }

    @Test
    void aStoreWithADamagedMarkerCanBeDiscarded() throws Exception {
        Files.writeString(marker(), "damaged");
        active.discard(root);
        assertThat(Transactions.files(root)).isEmpty();
        assertOpensWith("");
    }

    @Test
    void aReplacementIsKeptIfItsActivationFailsAfterTheMarkerNamesIt() throws Exception {
        StateStore next = active.openNext(root);
        assertThatThrownBy(() -> {
                    try (next) {
                        Transactions.put(next, "new");
                        disk.failing = true;
                        active.activate(next);
                    }
                })
                .isInstanceOf(BackendException.class)
                .hasMessageContaining("injected fault");
        disk.failing = false;
        assertOpensWith("new");
    }

    private Path marker() {
        return root.resolve("backend/active");
    }

    private void assertOpensWith(String value) throws BackendException {
        try (StateStore store = active.open(root)) {
            assertThat(Transactions.get(store)).isEqualTo(value);
        }
    }

    /** A disk that can report a failure for a rename that took effect. */
    private static final class FailingRename extends ForwardingDisk {
        volatile boolean failing;

        FailingRename() {
            super(new LocalDisk());
        }

        @Override
        public void rename(Path from, Path to) throws IOException {
            super.rename(from, to);
            if (failing) {
                throw new IOException("injected fault");
            }
        }
    }
}
