package dev.quoin.backend.mvstore;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.DiskUsageContract;

class MvStoreDiskUsageTest extends DiskUsageContract {

    @Override
    protected BackendFactory factory() {
        return new MvStoreFactory();
    }
}
