package com.example.wrapped;

import com.example.engine.TextFactory;
import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import java.nio.file.Path;
import java.util.Map;

/** The engine "wrapped". It needs an embedded jar, a native library and a configuration. */
public final class WrappedFactory implements BackendFactory {
    private final BackendFactory embedded = new TextFactory();
    private final String subdirectory;

    /** The constructor for a test that names this class in {@code META-INF/services}. */
    public WrappedFactory() {
        this(Map.of("subdirectory", "inner"));
    }

    @SuppressWarnings("restricted") // It stands for an engine with a native library
    public WrappedFactory(Map<String, Object> configuration) {
        System.loadLibrary("wrapped");
        subdirectory = String.valueOf(configuration.get("subdirectory"));
    }

    @Override
    public String name() {
        return "wrapped";
    }

    @Override
    public boolean durable() {
        return true;
    }

    @Override
    public Backend open(Path directory) throws BackendException {
        return embedded.open(directory.resolve(subdirectory));
    }
}
