package dev.quoin.backend;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.EngineMissingException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Gives an offline tool the storage engines that are not on its class path. The launcher's {@code EngineFramework} loads them
 * as bundles. It is called by reflection, because the tools run without an OSGi framework on their class path.
 */
final class AddedEngines {
    private static final String FRAMEWORK = "dev.quoin.launcher.offline.EngineFramework";

    private record Key(Path dataDirectory, String engine) {}

    /** An engine stays loaded until the tool exits, because a JVM can load a native library only once. */
    private static final Map<Key, BackendFactory> LOADED = new HashMap<>();

    private final Path home;
    private final Path dataDirectory;

    private AddedEngines(Path home, Path dataDirectory) {
        this.home = home;
        this.dataDirectory = dataDirectory;
    }

    /** Returns null if this program does not run from a distribution. */
    static @Nullable AddedEngines of(Path dataDirectory) {
        return LauncherLoader.home()
                .map(home -> new AddedEngines(home, dataDirectory.toAbsolutePath()))
                .orElse(null);
    }

    /** Returns the engine of that name, or any engine if the name is empty. */
    BackendFactory load(String name) throws EngineMissingException {
        return load(home, new Key(dataDirectory, name));
    }

    private static synchronized BackendFactory load(Path home, Key key) throws EngineMissingException {
        BackendFactory engine = LOADED.get(key);
        if (engine != null) {
            return engine;
        }
        try {
            engine = (BackendFactory) LauncherLoader.of(home)
                    .loadClass(FRAMEWORK)
                    .getMethod("load", Path.class, Path.class, String.class)
                    .invoke(null, home, key.dataDirectory(), key.engine());
        } catch (IOException | ReflectiveOperationException e) {
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            if (cause instanceof EngineMissingException missing) {
                throw missing;
            }
            throw new EngineMissingException("cannot load the storage engine " + key.engine() + ": " + cause);
        }
        LOADED.put(key, engine);
        return engine;
    }
}
