package dev.quoin.provider.contract;

import dev.quoin.api.env.Disk;

/** Quoin's own disk, and in the crash tests the disk in memory. */
class LocalDiskContractTest extends DiskCrashContract {
    @Override
    protected Disk disk(Disk next) {
        return next;
    }
}
