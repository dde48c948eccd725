package dev.quoin.simulation;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.backend.pin.Pins;
import dev.quoin.backend.pin.RevocableSnapshot;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Checks that no store exceeds its share of the disk, and that no read is ended while there is room. The product's {@link Pins} runs on
 * the model of an engine that only appends: each transaction writes some MiB, and all that is newer than the oldest open snapshot stays.
 * So a share lasts for a few dozen transactions. Snapshots for followers are read slowly, and so are those of downloads that this class makes.
 */
final class DiskShares {

    enum Situation {
        ENDED_FOR_THE_SHARE,
        ENDED_FOR_FREE_SPACE,
        TRANSFER_ENDED,
        SLOW_READ_COMPLETED
    }

    private static final int MIB = 1 << 20;
    private static final int READ_MILLIS_MAX = 3_000;
    private static final int TRANSACTIONS_PER_DOWNLOAD = 30;
    private static final String STORE = "simulated";

    private final World world;
    private final Random random;
    private final long transactionBytes;
    private final long quotaBytes;
    private final long diskBytes;
    private final Set<Situation> seen = EnumSet.noneOf(Situation.class);
    private boolean enforced = true;

    /** Either the quota is tiny or the disk is. */
    DiskShares(World world, Random random) {
        this.world = world;
        this.random = random;
        this.transactionBytes = (1L + random.nextInt(4)) * MIB;
        boolean tinyQuota = random.nextBoolean();
        this.quotaBytes = tinyQuota ? 1 + random.nextInt(8 * MIB) : -1;
        this.diskBytes = tinyQuota ? 1L << 40 : Pins.FREE_BYTES_MIN + (long) random.nextInt(80) * MIB;
        world.machines().forEach(machine -> machine.store().countFiles(() -> new Files(machine)));
    }

    /** Injects the bug that nothing is ever ended. */
    void neverEnd() {
        enforced = false;
    }

    Set<Situation> seen() {
        return seen;
    }

    /** Runs the end of a transfer's read later, unless the process has ended by then. */
    void readSlowly(MemberProcess process, Runnable read) {
        world.scheduler().at(world.scheduler().now() + readNanos(), process, () -> {
            read.run();
            if (process.machine().member() != null
                    && process.machine().member().snapshotProblem().contains("old data")) {
                seen.add(Situation.TRANSFER_ENDED);
            }
        });
    }

    private long readNanos() {
        return TimeUnit.MILLISECONDS.toNanos(random.nextInt(READ_MILLIS_MAX));
    }

    /** The files of one open store. */
    final class Files {
        private final Machine machine;
        private final Pins pins = new Pins(() -> quotaBytes, () -> diskBytes - bytes(), this::usage);

        /** For each open snapshot, what had been written when it was taken; the oldest first. */
        private final List<Long> open = new ArrayList<>();

        private long written;
        private long writtenWhenLastOver = -1;
        private boolean serving;

        private Files(Machine machine) {
            this.machine = machine;
        }

        /** As in the product, only the reads of a serving member are ended. */
        void serve() {
            serving = true;
        }

        BackendSnapshot pin(BackendSnapshot state) {
            Long taken = written;
            open.add(taken);
            BackendSnapshot counted = new RevocableSnapshot(state, () -> open.remove(taken));
            return serving && enforced ? pins.add(STORE, counted) : counted;
        }

        private long bytes() {
            return open.isEmpty() ? 0 : written - open.get(0);
        }

        private Pins.Usage usage() {
            return new Pins.Usage(STORE, bytes(), 0, 0, written);
        }

        /** Called after each transaction, which is a batch here. */
        void written(StateStore store) {
            written += transactionBytes;
            long room = Math.min(Pins.share(quotaBytes, 0), diskBytes - Pins.FREE_BYTES_MIN);
            long bytesMax = room + Pins.COST_BYTES_MIN + (Pins.SPARED_CHECKS + 1) * transactionBytes;
            if (bytes() > bytesMax) {
                world.failed(
                        Violation.DISK_SHARE,
                        machine.name(),
                        new AssertionError("its store takes " + bytes() + " bytes of " + bytesMax));
            }
            writtenWhenLastOver = bytes() > room ? written : writtenWhenLastOver;
            pins.check();
            if (serving && !world.peace() && random.nextInt(TRANSACTIONS_PER_DOWNLOAD) == 0) {
                download(store);
            }
        }

        private void download(StateStore store) {
            long taken = written;
            BackendSnapshot pinned;
            try {
                pinned = store.pin();
            } catch (BackendException e) {
                throw new AssertionError(e);
            }
            world.scheduler().after(readNanos(), () -> {
                try (pinned) {
                    pinned.count(Bucket.KEY);
                    seen.add(Situation.SLOW_READ_COMPLETED);
                } catch (BackendException e) {
                    seen.add(quotaBytes < 0 ? Situation.ENDED_FOR_FREE_SPACE : Situation.ENDED_FOR_THE_SHARE);
                    if (writtenWhenLastOver - taken <= Pins.COST_BYTES_MIN) {
                        world.failed(Violation.READ_ENDED_WITHOUT_NEED, machine.name(), e);
                    }
                }
            });
        }
    }
}
