package dev.quoin.encryption;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.encryption.EncryptionKeys;
import dev.quoin.api.forwarding.ForwardingBackendFactory;
import dev.quoin.backend.mvstore.MvStoreFactory;
import dev.quoin.env.LocalDisk;
import java.nio.file.Path;

/** MVStore as the member sees it through {@link EncryptedStores}. */
public final class EncryptedEngine extends ForwardingBackendFactory {

    private final BackendFactory engine = new MvStoreFactory();
    private final EncryptionKeys keys;

    /** The crash suite calls this in another process. */
    public EncryptedEngine() {
        this(FixedKeys.FIRST);
    }

    EncryptedEngine(EncryptionKeys keys) {
        this.keys = keys;
    }

    @Override
    protected BackendFactory delegate() {
        return engine;
    }

    @Override
    public String name() {
        return "encrypted";
    }

    @Override
    public Backend open(Path directory) throws BackendException {
        return new EncryptedStores(BackendFactory::open, new LocalDisk(), keys).open(engine, directory);
    }
}
