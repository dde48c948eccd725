package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.StateStore;
import dev.quoin.env.LocalDisk;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Closes a store whose engine is held up by a slow disk. */
@Timeout(60)
class SlowCloseTest extends ThreeEngines {
    private final CompletableFuture<Boolean> diskAnswers = new CompletableFuture<>();

    @Test
    @Tag("long")
    void anOfflineToolWaitsLongerThanAMember() throws Exception {
        StateStore store = OfflineBackend.of(new LocalDisk(), List.of(xodus)).open(root);
        xodus.afterClose =
                () -> diskAnswers.completeOnTimeout(true, 5, TimeUnit.SECONDS).join();
        store.close();
        assertThat(diskAnswers).isDone();
    }

    @Test
    void aMemberStopsWaitingAtItsLimit() throws Exception {
        ActiveStore active = active(new LocalDisk(), "");
        active.closeWithin(10);
        StateStore store = active.open(root);
        xodus.afterClose = diskAnswers::join;
        try {
            assertThatThrownBy(store::close).hasMessageContaining("still closing after 10 ms");
        } finally {
            diskAnswers.complete(true);
        }
    }
}
