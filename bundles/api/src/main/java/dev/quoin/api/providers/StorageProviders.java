package dev.quoin.api.providers;

import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.storage.Stores;
import dev.quoin.api.wal.WriteAheadLogs;
import java.util.List;
import java.util.Set;

/**
 * The providers that decide what is in a member's files, for an offline tool.
 *
 * @param thirdParties those among them that are not Quoin's own, as the data directory is to remember them
 */
public record StorageProviders(
        Disk disk,
        WriteAheadLogs logs,
        SnapshotFiles snapshots,
        DatabaseImages images,
        Stores stores,
        List<Provider> thirdParties) {

    /** The services of these providers. */
    public static final Set<CoreService> SERVICES = Set.of(
            CoreService.DISK,
            CoreService.WAL,
            CoreService.SNAPSHOT_FILES,
            CoreService.DATABASE_IMAGES,
            CoreService.STORES);

    /** The packages of this record and of all signatures in those, which a tool shares with the bundles. */
    public static final List<String> PACKAGES = List.of(
            "dev.quoin.api.backend",
            "dev.quoin.api.env",
            "dev.quoin.api.providers",
            "dev.quoin.api.raft",
            "dev.quoin.api.snapshot",
            "dev.quoin.api.storage",
            "dev.quoin.api.wal",
            "dev.quoin.rpc.wire");
}
