package dev.quoin.provider.contract;

import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.env.SystemClock;
import dev.quoin.snapshot.DurableSnapshotFiles;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Providers whose files are unlike Quoin's pass too. */
@Tag("long")
class OtherFormatTest {

    @Nested
    class OfTheDisk extends DiskCrashContract {
        @Override
        protected Disk disk(Disk next) {
            return new ScrambledDisk(next);
        }
    }

    /** The disk's suite has the crashes of this log. */
    @Nested
    class OfTheWal extends WalContract {
        @Override
        protected WriteAheadLogs logs(Disk disk, WriteAheadLogs next) {
            return quoins(new ScrambledDisk(disk));
        }
    }

    @Nested
    class OfSnapshotFiles extends SnapshotFilesCrashContract {
        @Override
        protected SnapshotFiles files(Disk disk, SnapshotFiles next) {
            return new DurableSnapshotFiles(new ScrambledDisk(disk), new SystemClock());
        }
    }
}
