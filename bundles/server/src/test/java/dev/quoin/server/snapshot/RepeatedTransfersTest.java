package dev.quoin.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RepeatedTransfersTest {

    private final ManualClock clock = new ManualClock();
    private final RepeatedTransfers transfers = new RepeatedTransfers(clock);

    private void transfer(boolean received) {
        transfers.began(0xb);
        clock.pass(Duration.ofHours(1));
        transfers.ended(0xb, received);
    }

    @Test
    void anEndedTransferIsReportedUntilOneSucceeds() {
        transfers.began(0xb);
        transfers.readFailed(0xb, "no room");
        assertThat(transfers.ended(0xb, false)).isEqualTo("no room");

        clock.pass(Duration.ofSeconds(30));
        transfers.began(0xb);
        clock.pass(Duration.ofHours(1));
        assertThat(transfers.problem()).isEqualTo("member b does not catch up: its snapshot failed: no room");

        transfers.ended(0xb, true);
        assertThat(transfers.problem()).isEmpty();
    }

    @Test
    void aThirdSnapshotInARowIsReportedUntilTheMemberNeedsNoMore() {
        transfer(true);
        transfer(true);
        assertThat(transfers.problem()).isEmpty();

        transfers.began(0xb);
        assertThat(transfers.problem()).contains("one snapshot after another");

        transfers.ended(0xb, false);
        clock.pass(Duration.ofSeconds(61));
        assertThat(transfers.problem()).isEmpty();
    }

    @Test
    void slowTransfersFarApartAndBrokenConnectionsAreNotReported() {
        for (int i = 0; i < 5; i++) {
            transfer(false);
            transfer(true);
            clock.pass(Duration.ofMinutes(2));
        }
        transfers.began(0xb);
        assertThat(transfers.problem()).isEmpty();
    }
}
