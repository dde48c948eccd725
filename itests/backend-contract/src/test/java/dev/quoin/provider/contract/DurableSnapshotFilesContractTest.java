package dev.quoin.provider.contract;

import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.SnapshotFiles;

/** Quoin's own snapshot files. */
class DurableSnapshotFilesContractTest extends SnapshotFilesCrashContract {
    @Override
    protected SnapshotFiles files(Disk disk, SnapshotFiles next) {
        return next;
    }
}
