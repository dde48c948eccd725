package dev.quoin.encryption;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.backend.contract.BackendContract;
import dev.quoin.backend.contract.CrashContract;
import dev.quoin.env.SystemClock;
import dev.quoin.provider.contract.DiskCrashContract;
import dev.quoin.provider.contract.SnapshotFilesCrashContract;
import dev.quoin.provider.contract.WalCrashContract;
import dev.quoin.snapshot.DurableSnapshotFiles;
import dev.quoin.wal.SegmentedLogs;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The suites that any provider must pass. The disk's has crashes of the WAL too. */
class ContractsTest {

    private static final long SEGMENT_BYTES = 8192;

    private static Disk encrypted(Disk next) {
        return new EncryptedDisk(next, FixedKeys.FIRST);
    }

    @Nested
    class OfTheDisk extends DiskCrashContract {
        @Override
        protected Disk disk(Disk next) {
            return encrypted(next);
        }
    }

    @Nested
    @Tag("long")
    class OfTheWal extends WalCrashContract {
        @Override
        protected WriteAheadLogs logs(Disk disk, WriteAheadLogs next) {
            return new SegmentedLogs(encrypted(disk), new SystemClock(), Runnable::run, SEGMENT_BYTES);
        }
    }

    @Nested
    @Tag("long")
    class OfSnapshotFiles extends SnapshotFilesCrashContract {
        @Override
        protected SnapshotFiles files(Disk disk, SnapshotFiles next) {
            return new DurableSnapshotFiles(encrypted(disk), new SystemClock());
        }
    }

    @Nested
    @Tag("long")
    class OfAnEngine extends BackendContract {
        @Override
        protected BackendFactory factory() {
            return new EncryptedEngine();
        }
    }

    @Nested
    @Tag("long")
    class OfAKilledEngine extends CrashContract {
        @Override
        protected BackendFactory factory() {
            return new EncryptedEngine();
        }
    }
}
