package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.BackendContract;

class RocksDbBackendTest extends BackendContract {

    @Override
    protected BackendFactory factory() {
        return new RocksDbFactory();
    }
}
