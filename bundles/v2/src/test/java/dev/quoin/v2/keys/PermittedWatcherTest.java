package dev.quoin.v2.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Watcher;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Events that arrive while their client is being checked. */
class PermittedWatcherTest implements V2Watcher {
    private static final long END = -1;

    private final List<Long> received = new ArrayList<>();
    private final Queue<CompletableFuture<Boolean>> checks = new ArrayDeque<>();
    private final PermittedWatcher watcher = new PermittedWatcher(this, this::ask, Runnable::run);

    @BeforeEach
    void begin() {
        watcher.check();
        checks.remove().complete(true);
    }

    @Test
    void aRefusedClientGetsNothingThatFollowsTheChange() {
        write(1);
        watcher.accountsChanged();
        write(2);
        checks.remove().complete(false);
        write(3);
        assertThat(received).containsExactly(1L, END);
    }

    @Test
    void aLongPollThatIsStillPermittedGetsItsEventBeforeItEnds() {
        watcher.accountsChanged();
        write(1);
        watcher.ended();
        assertThat(received).isEmpty();
        checks.remove().complete(true);
        assertThat(received).containsExactly(1L, END);
    }

    @Test
    void aChangeDuringACheckIsCheckedToo() {
        watcher.accountsChanged();
        watcher.accountsChanged();
        write(1);
        checks.remove().complete(true);
        checks.remove().complete(false);
        assertThat(received).containsExactly(END);
    }

    @Test
    void tooManyEventsEndTheWaitWithoutAGap() {
        watcher.accountsChanged();
        for (int index = 1; index <= PermittedWatcher.HELD_MAX + 1; index++) {
            write(index);
        }
        checks.remove().complete(true);
        assertThat(received).hasSize(PermittedWatcher.HELD_MAX + 1).endsWith((long) PermittedWatcher.HELD_MAX, END);
    }

    private CompletableFuture<Boolean> ask() {
        CompletableFuture<Boolean> check = new CompletableFuture<>();
        checks.add(check);
        return check;
    }

    private void write(long index) {
        V2Node node = new V2Node("/1/key", "value", false, 0, 0, List.of(), index, index);
        watcher.changed(new V2Event("set", node, null, false, index));
    }

    @Override
    public void started(long index) {}

    @Override
    public void changed(V2Event event) {
        received.add(event.index());
    }

    @Override
    public void ended() {
        received.add(END);
    }
}
