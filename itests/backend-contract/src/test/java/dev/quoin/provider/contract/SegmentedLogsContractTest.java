package dev.quoin.provider.contract;

import dev.quoin.api.env.Disk;
import dev.quoin.api.wal.WriteAheadLogs;

/** Quoin's own WAL. */
class SegmentedLogsContractTest extends WalCrashContract {
    @Override
    protected WriteAheadLogs logs(Disk disk, WriteAheadLogs next) {
        return next;
    }
}
