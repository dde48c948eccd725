package dev.quoin.launcher.offline;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.EngineMissingException;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.FrameworkFacts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.BundleException;

/**
 * A framework with a member's bundles and configurations, in which only a storage engine and what it needs are started. The engine
 * thus has its embedded jars, native code, fragments and services as in the member.
 *
 * <p>The bundles take the package of {@link BackendFactory} from this class's loader, so that the tool can call the engine.
 */
public final class EngineFramework {

    private EngineFramework() {}

    /**
     * Returns the engine of that name, or any engine if the name is empty. Its framework runs until the JVM exits.
     *
     * @throws EngineMissingException with the reasons, if no bundle provides the engine
     */
    public static BackendFactory load(Path home, Path dataDirectory, String name)
            throws IOException, BundleException, InterruptedException {
        Collection<String> problems = new LinkedHashSet<>();
        Optional<BackendFactory> engine = Optional.empty();
        try {
            ToolFramework framework =
                    ToolFramework.start(home, dataDirectory, List.of(BackendFactory.class.getPackageName()), problems);
            try {
                framework.install(List.of(), Map.of("dev.quoin.member", Map.of("data-dir", dataDirectory.toString())));
                engine = find(framework, name);
            } finally {
                if (engine.isEmpty()) {
                    framework.stop();
                }
            }
        } catch (Refusal refusal) {
            problems.add(refusal.reason());
        }
        return engine.orElseThrow(() -> missing(name, dataDirectory, problems));
    }

    private static EngineMissingException missing(String name, Path dataDirectory, Collection<String> problems) {
        String engine = name.isEmpty() ? "a storage engine" : "storage engine " + name;
        String advice = "Run this command from the member's distribution, with its QUOIN_FEATURES and QUOIN_CONFIG_DIR";
        return new EngineMissingException(
                problems.isEmpty()
                        ? engine + " is not installed. " + advice + ", or copy the engine's bundles into "
                                + dataDirectory.resolve(FrameworkFacts.BUNDLES)
                        : "cannot load " + engine + ": " + String.join("; ", problems) + ". " + advice);
    }

    private static Optional<BackendFactory> find(ToolFramework framework, String name)
            throws IOException, InterruptedException {
        EngineSearch search = new EngineSearch(framework, name);
        Optional<BackendFactory> engine = search.startEngines();
        if (engine.isEmpty()) {
            framework.installOtherFeatures();
            engine = search.startEngines();
        }
        return engine.isPresent() ? engine : search.completeEngines();
    }
}
