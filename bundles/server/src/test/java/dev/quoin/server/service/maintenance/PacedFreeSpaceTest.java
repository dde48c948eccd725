package dev.quoin.server.service.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PacedFreeSpaceTest {
    private long free = PacedFreeSpace.AMPLE_BYTES;
    private long written;
    private int readings;
    private final PacedFreeSpace space = new PacedFreeSpace(
            () -> {
                readings++;
                return free;
            },
            () -> written);

    @Test
    void aQuietMemberWithRoomAsksTheDiskInEveryTenthRun() {
        for (int run = 0; run < 100; run++) {
            assertThat(space.getAsLong()).isEqualTo(free);
        }
        assertThat(readings).isEqualTo(10);
    }

    @Test
    void aMemberThatWritesMuchAsksInEveryRun() {
        for (int run = 0; run < 20; run++) {
            written += PacedFreeSpace.LOG_BYTES_BETWEEN_READINGS;
            free++;
            assertThat(space.getAsLong()).isEqualTo(free);
        }
    }

    @Test
    void aMemberIsQuietAgainAfterABurst() {
        written = 1 << 30;
        aQuietMemberWithRoomAsksTheDiskInEveryTenthRun();
    }

    @Test
    void aFullDiskIsNoticedLongBeforeTheWritesHaveUsedTheRoomForTheAlarm() {
        assertThat(space.getAsLong()).isEqualTo(free);
        free = 0;
        written += 128 << 10;
        assertThat(space.getAsLong()).isZero();
    }

    @Test
    void aDiskIsAskedInEveryRunBeforeItsSpaceCountsAsLow() {
        free = 4 * SpaceWatch.RESERVE_BYTES;
        aDiskWithLittleRoomIsAskedInEveryRun();
    }

    @Test
    void aDiskWithLittleRoomIsAskedInEveryRun() {
        for (int run = 0; run < 20; run++) {
            free--;
            assertThat(space.getAsLong()).isEqualTo(free);
        }
    }
}
