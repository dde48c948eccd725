package dev.quoin.backend.xodus;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.contract.DiskUsageContract;
import org.junit.jupiter.api.Tag;

@Tag("ci")
class XodusDiskUsageTest extends DiskUsageContract {

    @Override
    protected BackendFactory factory() {
        return new XodusFactory();
    }

    /** As in sizing-and-tuning.md: writers are not slowed down for the cleaner. */
    @Override
    protected double factorWithLargeValues() {
        return 2.3;
    }
}
