package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.env.Disk;
import dev.quoin.backend.contract.DiskFaults;
import dev.quoin.backend.contract.FaultyDiskContract;
import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/** RocksDB's own calls cannot be intercepted, so these faults test the adapter. {@link FullDiskTest} fills a real file system. */
class RocksDbFaultyDiskTest extends FaultyDiskContract {

    private static final int LOG_BLOCK_BYTES = 32 << 10;

    @Override
    protected Backend open(Path directory, DiskFaults faults) throws BackendException {
        return RocksDbBackend.open(directory, new LogWrites(directory, true, () -> null) {
            @Override
            void write(Database database, WriteBatch batch) throws RocksDBException {
                for (long done = 0; done < batch.getDataSize(); done += LOG_BLOCK_BYTES) {
                    inject(() -> faults.write(LOG_BLOCK_BYTES, length -> {}));
                }
                super.write(database, batch);
            }

            @Override
            void sync(Database database) throws RocksDBException {
                inject(faults::beforeSync);
                super.sync(database);
            }
        });
    }

    private static void inject(Disk.Write fault) throws RocksDBException {
        try {
            fault.run();
        } catch (IOException e) {
            throw new RocksDBException(new Status(Status.Code.IOError, Status.SubCode.None, e.getMessage()));
        }
    }
}
