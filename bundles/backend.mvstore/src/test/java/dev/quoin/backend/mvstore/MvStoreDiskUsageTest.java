package dev.quoin.backend.mvstore;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.DiskUsageContract;
import org.junit.jupiter.api.Tag;

@Tag("ci")
class MvStoreDiskUsageTest extends DiskUsageContract {

    @Override
    protected BackendFactory factory() {
        return new MvStoreFactory();
    }
}
