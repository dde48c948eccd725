package dev.quoin.env;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real files and blocks; only the size of the file system is simulated. */
@Timeout(120)
class ReservedSpaceTest {

    private static final int MIB = 1 << 20;
    private static final int LENGTH = 4 * MIB;

    @TempDir
    Path dir;

    private volatile long capacity = 1L << 30;
    private LocalDisk disk = disk(BlockAllocator.FALLOCATE);

    @BeforeEach
    void assumeAFileSystemThatReserves() throws IOException {
        assumeTrue(Files.getFileStore(dir).type().matches("ext4|xfs|tmpfs|overlay"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void holdsRealBlocksUntilTheFileIsClosed(boolean withProgram) throws Exception {
        disk = disk(withProgram ? BlockAllocator.FALLOCATE : dir.resolve("missing"));
        byte[] data = data(5000);
        try (DiskFile file = reserving()) {
            file.write(ByteBuffer.wrap(data), 0);
            awaitReserved(LENGTH - 8192);
            assertThat(allocatedBytes()).isGreaterThanOrEqualTo(LENGTH);
        }
        assertThat(allocatedBytes()).isLessThan(MIB / 16);
        assertThat(Files.readAllBytes(path())).isEqualTo(Arrays.copyOf(data, LENGTH));
    }

    @Test
    void reservesWhatASmallDiskCanSpareAndTheRestOnceThereIsRoom() throws Exception {
        capacity = ReservedSpace.FREE_BYTES_MIN + 2 * MIB;
        DiskFile file = reserving();
        try (file) {
            awaitReserved(MIB);
            assertThat(allocatedBytes()).isLessThan(3 * MIB);
            capacity *= 2;
            awaitReserved(LENGTH);
        }
    }

    @Test
    void releasesSpaceForAWriteToAFullDiskUntilNoneIsLeft() throws Exception {
        try (DiskFile file = reserving()) {
            awaitReserved(LENGTH);
            AtomicInteger attempts = new AtomicInteger();
            assertThatThrownBy(() -> disk.withReservedSpace(dir, 1, () -> {
                        throw new IOException("Input/output error " + attempts.incrementAndGet());
                    }))
                    .hasMessage("Input/output error 1");

            capacity = allocatedBytes();
            disk.withReservedSpace(dir, MIB, () -> needs(MIB));
            assertThat(allocatedBytes()).isBetween(2L * MIB, 3L * MIB);

            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> disk.withReservedSpace(dir, 1, () -> needs(2 * LENGTH)))
                    .hasMessageContaining("No space left");
            assertThat(Thread.interrupted()).isTrue();
            assertThat(allocatedBytes()).isZero();
            assertThat(file.size()).isEqualTo(LENGTH);
        }
    }

    @Test
    void releasesSpaceAheadForOtherWritersOnANearlyFullDisk() throws Exception {
        try (DiskFile file = reserving()) {
            awaitReserved(LENGTH);
            capacity = allocatedBytes();
            file.write(ByteBuffer.wrap(data(MIB)), 0);
            assertThat(capacity - allocatedBytes()).isGreaterThanOrEqualTo(2 * MIB);
        }
    }

    @Test
    void neitherZerosNorReleasesTouchWhatIsWrittenAtTheSameTime() throws Exception {
        byte[] data = data(MIB);
        try (DiskFile file = disk.create(path())) {
            file.allocate(LENGTH);
            Reservation reservation = new Reservation(path(), 0, 0);
            CompletableFuture<Void> written = CompletableFuture.runAsync(() -> {
                for (int at = 0; at < MIB; at += 256) {
                    reservation.use(at + 256L);
                    try {
                        file.write(ByteBuffer.wrap(data, at, 256), at);
                    } catch (IOException e) {
                        throw new AssertionError(e);
                    }
                }
            });
            while (!written.isDone()) {
                reservation.append(new byte[10_000]);
                reservation.release(LENGTH);
            }
            written.join();
            reservation.close();
        }
        assertThat(Arrays.mismatch(Files.readAllBytes(path()), Arrays.copyOf(data, LENGTH)))
                .isEqualTo(-1);
    }

    @Test
    void reservesNothingWithoutSyncs() throws IOException {
        disk.sync(false);
        try (DiskFile file = disk.create(path())) {
            assertThat(file.tryLock()).isTrue();
            assertThat(file.reserve(path(), 0)).isFalse();
        }
    }

    private LocalDisk disk(Path program) {
        return new LocalDisk(new ReservedSpace(new BlockAllocator(program), any -> capacity - allocatedBytes()));
    }

    private Path path() {
        return dir.resolve("segment");
    }

    private DiskFile reserving() throws IOException {
        DiskFile file = disk.create(path());
        file.allocate(LENGTH);
        assertThat(file.tryLock() && file.reserve(path(), 0)).isTrue();
        return file;
    }

    /** Waits until this many bytes have blocks, and still count as usable. */
    private void awaitReserved(long bytes) throws Exception {
        while (allocatedBytes() + disk.usableBytes(dir) - capacity < bytes) {
            Thread.sleep(50);
        }
    }

    private void needs(int bytes) throws IOException {
        if (bytes > capacity || capacity - allocatedBytes() < bytes) {
            throw new IOException("No space left on device");
        }
    }

    /** The JDK does not report a file's blocks. */
    private long allocatedBytes() throws IOException {
        Process stat = new ProcessBuilder("stat", "-c", "%b", path().toString()).start();
        return 512 * Long.parseLong(new String(stat.getInputStream().readAllBytes(), UTF_8).strip());
    }

    private static byte[] data(int length) {
        byte[] data = new byte[length];
        new Random(1).nextBytes(data);
        return data;
    }
}
