package com.example.engine;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import java.nio.file.Path;

/** The engine "text". */
public final class TextFactory implements BackendFactory {
    @Override
    public String name() {
        return "text";
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public Backend open(Path directory) throws BackendException {
        return new TextBackend(directory);
    }
}
