package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.env.Disk;
import dev.quoin.api.settings.SettingsCheck;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Opens stores on RocksDB. The first one loads the native library. */
@Component(
        configurationPid = SyncConfig.PID + SettingsCheck.EFFECTIVE,
        property = BackendFactory.NAME + "=" + RocksDbFactory.ENGINE)
public final class RocksDbFactory implements BackendFactory {

    static final String ENGINE = "rocksdb";

    private volatile boolean synced = true;

    /** Null in the offline tools, which reserve no space. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable Disk disk;

    /** Takes effect when a store is next opened. */
    @Activate
    @Modified
    void configure(SyncConfig config) {
        synced = !config.unsafe$_$no$_$fsync();
    }

    @Override
    public String name() {
        return ENGINE;
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public int keyBytesMax() {
        return Integer.MAX_VALUE;
    }

    @Override
    public Backend open(Path directory) throws BackendException {
        return RocksDbBackend.open(directory, new LogWrites(directory, synced, () -> disk));
    }
}
