package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.CrashContract;

class RocksDbCrashTest extends CrashContract {

    @Override
    protected BackendFactory factory() {
        return new RocksDbFactory();
    }
}
