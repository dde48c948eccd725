package dev.quoin.backend.xodus;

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

/** Opens stores on Xodus. */
@Component(
        configurationPid = SyncConfig.PID + SettingsCheck.EFFECTIVE,
        property = BackendFactory.NAME + "=" + XodusFactory.ENGINE)
public final class XodusFactory implements BackendFactory {

    static final String ENGINE = "xodus";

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
    public String fileFormat() {
        return XodusFiles.FORMAT;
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
        return XodusBackend.open(
                directory, synced ? reader -> new ReservedSpaceWriter(reader, () -> disk) : UnsyncedWriter::new);
    }
}
