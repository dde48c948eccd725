package dev.quoin.calls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.operations.Absence;
import dev.quoin.api.server.Member;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ReadinessGateTest {
    private final EventExecutor loop = new DefaultEventExecutor();
    private Member member;
    private Absence absence;
    private final ReadinessGate gate = new ReadinessGate(() -> member, () -> absence);

    private record Away(List<String> missing, String reason, boolean replacing) implements Absence {
        @Override
        public List<String> failedComponents() {
            return List.of();
        }

        @Override
        public List<String> stopped() {
            return List.of();
        }
    }

    @AfterEach
    void endLoop() throws InterruptedException {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    }

    @Test
    void isClosedOnlyWhileTheMemberStartsOrIsReplaced() {
        assertThat(gate.closed()).as("no member, and none is coming").isFalse();
        member = member(false, "a leader");
        assertThat(gate.closed()).as("starting").isTrue();
        member = member(false, "");
        assertThat(gate.closed()).as("failed or stopping").isFalse();

        absence = new Away(List.of(), "an update", true);
        assertThat(gate.closed()).as("stopping for an update").isTrue();
        member = null;
        assertThat(gate.closed()).as("being replaced").isTrue();
        member = member(true, "");
        assertThat(gate.closed()).as("serving while another bundle is replaced").isFalse();
    }

    @Test
    void connectionsDoNotWaitForAMissingBundle() {
        member = member(false, "a leader");
        assertThat(gate.closedToConnections()).isTrue();

        absence = new Away(List.of("peer"), "peer is stopped", false);
        assertThat(gate.closed()).isTrue();
        assertThat(gate.closedToConnections()).isFalse();
    }

    @Test
    void resumesWaitersInOrderExceptCanceledOnesAndDespiteOneThatThrows() throws Exception {
        AtomicBoolean waits = new AtomicBoolean(true);
        List<String> resumed = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> lastOnLoop = new CompletableFuture<>();
        loop.submit(() -> {
                    gate.hold(loop, waits::get, () -> resumed.add("first"));
                    gate.hold(loop, waits::get, () -> resumed.add("canceled")).cancel();
                    gate.hold(loop, waits::get, () -> {
                        throw new IllegalStateException("a bundle has stopped");
                    });
                    gate.hold(loop, waits::get, () -> resumed.add("second"));
                })
                .sync();
        assertThat(gate.waiting()).isEqualTo(3);
        assertThat(resumed).isEmpty();

        loop.submit(() -> {
                    gate.hold(loop, waits::get, () -> lastOnLoop.complete(loop.inEventLoop()));
                    waits.set(false);
                })
                .sync();

        assertThat(lastOnLoop.get()).isTrue();
        assertThat(resumed).containsExactly("first", "second");
        assertThat(gate.waiting()).isZero();
    }

    private static Member member(boolean serving, String waitingFor) {
        return (Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(),
                new Class<?>[] {Member.class},
                (self, method, arguments) -> method.getName().equals("serving") ? serving : waitingFor);
    }
}
