package dev.quoin.backend.engine;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.storage.Stores;
import java.nio.file.Path;
import org.osgi.service.component.annotations.Component;

/** Quoin's own provider of {@link Stores}, which leaves all to the engine. */
@Component
public final class DirectStores implements Stores {

    @Override
    public Backend open(BackendFactory engine, Path directory) throws BackendException {
        return engine.open(directory);
    }

    @Override
    public boolean keepsFileFormat() {
        return true;
    }
}
