package dev.quoin.env;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allocates the blocks of a {@link Reservation}. The JDK has no fallocate(2), so this runs util-linux's {@code fallocate},
 * which writes no data. If that program is missing or fails, it writes zeros slowly.
 *
 * <p>Without {@code /usr/bin/fallocate}, the zeros take at least 20 seconds, and on Btrfs nothing is reserved.
 * Reserving works only on ext4, XFS, F2FS, Btrfs, overlayfs and tmpfs, and not on Windows.
 */
final class BlockAllocator {

    static final Path FALLOCATE = Path.of("/usr/bin/fallocate");

    private static final Logger LOG = LoggerFactory.getLogger(BlockAllocator.class);

    /** On other file systems, such as ZFS or NFS, zeros may take no space, and releasing them would free none. */
    private static final Set<String> STORES_ZEROS = Set.of("ext2", "ext3", "ext4", "xfs", "f2fs", "tmpfs", "overlay");

    private static final String ONLY_BY_FALLOCATE = "btrfs";
    private static final long PROGRAM_SECONDS_MAX = 30;

    /** One piece of zeros may delay one sync of the WAL. */
    private static final int ZEROS_BYTES = 128 << 10;

    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    /** On a slow disk the pause after a piece is this many times as long as writing it took. */
    private static final int PAUSE_FACTOR = 10;

    private final Path program;

    BlockAllocator(Path program) {
        this.program = program;
    }

    /** Allocates the first bytes of a gap. Cancels a reservation that its file system does not support. */
    void allocate(Reservation reservation, Reservation.Gap gap, long bytes) throws IOException, InterruptedException {
        String type = Files.getFileStore(gap.path()).type();
        if ((STORES_ZEROS.contains(type) || type.equals(ONLY_BY_FALLOCATE)) && runProgram(gap, bytes)) {
            reservation.allocated(gap, bytes);
        } else if (STORES_ZEROS.contains(type)) {
            writeZeros(reservation, gap, bytes);
        } else {
            LOG.debug("cannot reserve space for {} on a file system of type {}", gap.path(), type);
            reservation.cancel();
        }
    }

    /** With {@code --keep-size} the program changes neither length nor content and creates no file, so it needs no lock. */
    private boolean runProgram(Reservation.Gap gap, long bytes) throws InterruptedException {
        String file = gap.path().toAbsolutePath().toString();
        ProcessBuilder command = new ProcessBuilder(
                        program.toString(), "--keep-size", "--offset=" + gap.from(), "--length=" + bytes, file)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
        command.environment().clear();
        try {
            Process process = command.start();
            try {
                return process.waitFor(PROGRAM_SECONDS_MAX, TimeUnit.SECONDS) && process.exitValue() == 0;
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            LOG.debug("cannot run {}", program, e);
            return false;
        }
    }

    /** Ends early if the reservation is released or closed meanwhile. */
    private static void writeZeros(Reservation reservation, Reservation.Gap gap, long bytes)
            throws IOException, InterruptedException {
        byte[] zeros = new byte[ZEROS_BYTES];
        for (Reservation.Gap left = gap;
                left.releases() == gap.releases() && left.from() < gap.from() + bytes;
                left = reservation.gap()) {
            long begun = System.nanoTime();
            reservation.append(zeros);
            TimeUnit.NANOSECONDS.sleep(Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (System.nanoTime() - begun)));
        }
    }
}
