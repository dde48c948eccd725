package dev.quoin.backend.rocksdb;

import dev.quoin.os.OpenFileLimits;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.WALRecoveryMode;

/** RocksDB's options for a member, with the reasons. The caller closes what these methods return. */
final class RocksDbSettings {

    private static final long MIB = 1 << 20;

    /** It bounds the disk space that one compaction needs beside its input. */
    static final long COMPACTION_BYTES_MAX = 32 * MIB;

    static final long FILE_BYTES = 8 * MIB;

    /** Writes wait at this many files in level 0, each of which a read may have to search. */
    private static final int LEVEL_0_FILES_MAX = 6;

    /** The most that the compaction of a full level 0 into the next level writes. */
    static final long LEVEL_0_COMPACTION_BYTES = LEVEL_0_FILES_MAX * 2 * FILE_BYTES + COMPACTION_BYTES_MAX;

    private RocksDbSettings() {}

    static DBOptions database(SharedMemory memory, boolean create) {
        return new DBOptions()
                .setCreateIfMissing(create)
                .setCreateMissingColumnFamilies(create)
                // Whatever a crash leaves of the log, both column families return to the end of the same batch.
                .setAtomicFlush(true)
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                .setWriteBufferManager(memory.memtables)
                .setMaxOpenFiles(OpenFileLimits.ofProcess().storeFiles())
                // The limit is rounded up for each shard.
                .setTableCacheNumshardbits(0)
                .setMaxFileOpeningThreads(1)
                // One thread flushes, and one compacts.
                .setMaxBackgroundJobs(2)
                .setCompactionReadaheadSize(MIB / 4)
                // One large sync would stall the sync of the member's WAL.
                .setBytesPerSync(MIB)
                // On a nearly full disk, a file must take only what is written to it.
                .setAllowFAllocate(false)
                .setMaxManifestFileSize(4 * MIB)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(MIB)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
    }

    static ColumnFamilyOptions columnFamily(SharedMemory memory) {
        return new ColumnFamilyOptions()
                .setTableFormatConfig(new BlockBasedTableConfig()
                        // A fixed version lets an update of this bundle be rolled back.
                        .setFormatVersion(6)
                        .setBlockCache(memory.cache)
                        // Indexes grow with the data, so they are cached in pieces like the data.
                        .setCacheIndexAndFilterBlocks(true)
                        .setIndexType(IndexType.kTwoLevelIndexSearch))
                .setMergeOperatorName(BatchCounter.MERGE_OPERATOR)
                .setWriteBufferSize(SharedMemory.MEMTABLE_BYTES)
                .setMaxWriteBufferNumber(2)
                // Most reads come from the page cache, and each would have to decompress a block.
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setTargetFileSizeBase(FILE_BYTES)
                .setMaxBytesForLevelBase(2 * FILE_BYTES)
                .setMaxCompactionBytes(COMPACTION_BYTES_MAX)
                .setLevel0FileNumCompactionTrigger(2)
                .setLevel0SlowdownWritesTrigger(LEVEL_0_FILES_MAX)
                .setLevel0StopWritesTrigger(LEVEL_0_FILES_MAX);
    }
}
