package dev.quoin.v3.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.server.Member;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ElectionWaitTest {
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final MemberSlot slot = new MemberSlot();
    private final LeaderMonitor monitor = new LeaderMonitor(slot, new EventLoop(clock.eventLoop()), () -> 1_000);
    private final List<String> begun = new ArrayList<>();
    private boolean leader;

    @BeforeEach
    void bindMember() {
        clock.freezeTime();
        slot.set((Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(),
                new Class<?>[] {Member.class},
                (proxy, method, arguments) -> method.getName().equals("serving") || leader));
    }

    private LeaderMonitor.Dependent open(String name, boolean requiresLeader) {
        LeaderMonitor.Dependent stream = () -> begun.remove(name);
        monitor.admit(stream, requiresLeader, () -> begun.add(name));
        return stream;
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            clock.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            clock.runPendingTasks();
        }
    }

    @Test
    void aStreamThatRequiresALeaderWaitsForTheElection() {
        open("strict", true);
        monitor.remove(open("canceled", true));
        open("plain", false);
        pass(500);
        assertThat(begun).containsExactly("plain");

        leader = true;
        pass(50);
        open("later", true);
        assertThat(begun).containsExactly("plain", "strict", "later");
    }

    @Test
    void afterOneWaitInVainNoStreamWaitsUntilThereHasBeenALeader() {
        open("first", true);
        pass(999);
        open("second", true);
        assertThat(begun).containsExactly("first", "second");

        leader = true;
        pass(50);
        leader = false;
        open("in the next election", true);
        assertThat(begun).hasSize(2);
    }
}
