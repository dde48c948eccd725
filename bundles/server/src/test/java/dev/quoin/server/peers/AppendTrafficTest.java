package dev.quoin.server.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.server.RaftStatistics.Follower;
import dev.quoin.env.fixture.ManualClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppendTrafficTest {

    @Test
    void thePauseAfterAnUnansweredCommitIsNoRoundTrip() {
        ManualClock clock = new ManualClock();
        AppendTraffic traffic = new AppendTraffic("leader", 1, clock);
        traffic.leader(1);
        for (long index = 1; index <= 2; index++) {
            traffic.sent(appendAfter(index - 1)
                    .entries(List.of(Entry.empty(1, index)))
                    .build());
            clock.pass(Duration.ofMillis(3));
            traffic.received(
                    Message.builder(MessageType.APP_RESP).from(2).index(index).build());
            traffic.sent(appendAfter(index).commit(index).build());
            clock.pass(Duration.ofMinutes(1));
        }
        assertThat(traffic.statistics(List.of(1L, 2L)).followers().values())
                .extracting(Follower::maximum)
                .containsExactly(3.0);
    }

    private static Message.Builder appendAfter(long index) {
        return Message.builder(MessageType.APP).to(2).index(index);
    }
}
