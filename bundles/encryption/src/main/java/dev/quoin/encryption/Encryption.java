package dev.quoin.encryption;

import static org.osgi.service.component.annotations.ReferencePolicyOption.GREEDY;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.encryption.EncryptionKeys;
import dev.quoin.api.env.Disk;
import dev.quoin.api.storage.DirectoryContents;
import dev.quoin.api.storage.DirectoryInspector;
import dev.quoin.api.storage.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** The three services of encryption. They are one component, so that a member never has one without the others. */
@Component(
        service = {Disk.class, Stores.class, DirectoryInspector.class},
        configurationPid = Encryption.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        property = {"service.ranking:Integer=" + Encryption.RANKING, DirectoryInspector.OPTIONAL + ":Boolean=true"})
public final class Encryption extends EncryptedDisk implements Stores, DirectoryInspector {

    static final String PID = "dev.quoin.encryption";

    /** It is low, so that other wrappers see the clear text. */
    static final int RANKING = 10;

    /** Selects the next providers. This bundle starts before the member's hooks, which would hide its own services from it. */
    static final String BELOW = "(!(service.ranking>=" + RANKING + "))";

    private final Stores stores;
    private final DirectoryInspector inspection;

    /** The setting {@code keys.target} replaces the filter, to choose a plugin's keys. */
    @Activate
    public Encryption(
            @Reference(name = "disk", target = BELOW, policyOption = GREEDY) Disk disk,
            @Reference(name = "stores", target = BELOW, policyOption = GREEDY) Stores next,
            @Reference(name = "keys", target = "(" + KeyFile.SETTING + "=*)") EncryptionKeys keys) {
        super(disk, keys);
        this.stores = new EncryptedStores(next, disk, keys);
        this.inspection = new Inspection(disk, keys, keyNames());
    }

    @Override
    public Backend open(BackendFactory engine, Path directory) throws BackendException {
        return stores.open(engine, directory);
    }

    @Override
    public void check(DirectoryContents contents) throws IOException {
        inspection.check(contents);
    }

    @Override
    public List<String> status(DirectoryContents contents) throws IOException {
        return inspection.status(contents);
    }

    @Override
    public boolean needsRewrite(DirectoryContents contents) throws IOException {
        return inspection.needsRewrite(contents);
    }
}
