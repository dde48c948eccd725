package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.server.fixture.ScriptedLoop;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FirstContactTest {

    private final AtomicBoolean reachable = new AtomicBoolean();
    private final ScriptedLoop scripted = new ScriptedLoop(new Transport() {
        @Override
        public void send(List<Message> messages) {}

        @Override
        public boolean reachesAnybody() {
            return reachable.get();
        }
    });

    @AfterEach
    void end() throws Exception {
        scripted.close();
    }

    @Test
    void noTimePassesBeforeAnotherMemberWasReached() throws Exception {
        assertThat(ticksAfterOneMore()).isZero();
        reachable.set(true);
        assertThat(ticksAfterOneMore()).isOne();
        reachable.set(false);
        assertThat(ticksAfterOneMore()).as("one that is lost again").isEqualTo(2);
    }

    @Test
    void aMemberThatReachesNobodyMayBeReached() throws Exception {
        assertThat(ticksAfterOneMore()).isZero();
        scripted.loop.receive(Message.of(MessageType.HEARTBEAT, ScriptedLoop.ID, 2, 1));
        assertThat(ticksAfterOneMore()).isOne();
    }

    private int ticksAfterOneMore() throws InterruptedException {
        scripted.loop.tick();
        scripted.settle();
        return scripted.raft.ticks.get();
    }
}
