package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.DiskUsageContract;
import org.junit.jupiter.api.Tag;

@Tag("long")
class RocksDbDiskUsageTest extends DiskUsageContract {

    /** The ratio that the manual states for this load, as for Xodus. */
    @Override
    protected double factorWithLargeValues() {
        return 2.3;
    }

    @Override
    protected BackendFactory factory() {
        return new RocksDbFactory();
    }
}
