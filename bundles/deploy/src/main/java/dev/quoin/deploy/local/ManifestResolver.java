package dev.quoin.deploy.local;

import dev.quoin.common.manifest.BundleManifest;
import dev.quoin.common.resolve.BundleCheck;
import dev.quoin.deploy.format.DeployException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * Resolves a set of bundles in a second, short-lived framework. It installs only their manifests' wiring headers, so no code of
 * theirs can run, and nothing in the member's framework can be wired to them.
 */
final class ManifestResolver {
    private static final List<String> HEADERS = List.of(
            Constants.BUNDLE_MANIFESTVERSION,
            Constants.BUNDLE_SYMBOLICNAME,
            Constants.BUNDLE_VERSION,
            Constants.IMPORT_PACKAGE,
            Constants.EXPORT_PACKAGE,
            Constants.REQUIRE_BUNDLE,
            Constants.REQUIRE_CAPABILITY,
            Constants.PROVIDE_CAPABILITY,
            Constants.FRAGMENT_HOST,
            "Bundle-RequiredExecutionEnvironment");
    private static final long STOP_MILLIS_MAX = 10_000;

    private final BundleContext context;

    ManifestResolver(BundleContext context) {
        this.context = context;
    }

    /**
     * Tries to resolve the jars, and returns why one of them does not resolve, if any.
     *
     * @param excused the bundles that need not resolve
     */
    synchronized Optional<String> whyUnresolved(Map<String, Path> jars, Set<String> excused) throws DeployException {
        Framework framework = create();
        try {
            try {
                framework.start();
                return resolve(framework, jars, excused);
            } finally {
                framework.stop();
                framework.waitForStop(STOP_MILLIS_MAX);
            }
        } catch (BundleException | IOException | InterruptedException e) {
            throw new DeployException("cannot check whether the bundles resolve: " + e, e);
        }
    }

    private Framework create() throws DeployException {
        Map<String, String> properties = new HashMap<>();
        for (String name : List.of(
                Constants.FRAMEWORK_SYSTEMPACKAGES,
                Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA,
                Constants.FRAMEWORK_SYSTEMCAPABILITIES_EXTRA)) {
            Optional.ofNullable(context.getProperty(name)).ifPresent(value -> properties.put(name, value));
        }
        properties.put(Constants.FRAMEWORK_STORAGE, context.getDataFile("trial").getPath());
        properties.put(Constants.FRAMEWORK_STORAGE_CLEAN, Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT);
        // The JVM's URL handlers stay those of the member's framework.
        properties.put("felix.service.urlhandlers", "false");
        properties.put("felix.cache.locking", "false");
        properties.put("felix.resolver.parallelism", "1");
        properties.put("felix.log.level", "0");
        return ServiceLoader.load(FrameworkFactory.class, context.getClass().getClassLoader())
                .findFirst()
                .orElseThrow(() ->
                        new DeployException("cannot check whether the bundles resolve: there is no FrameworkFactory"))
                .newFramework(properties);
    }

    private static Optional<String> resolve(Framework framework, Map<String, Path> jars, Set<String> excused)
            throws IOException {
        List<Bundle> bundles = new ArrayList<>();
        for (Map.Entry<String, Path> jar : jars.entrySet()) {
            try {
                bundles.add(framework.getBundleContext().installBundle(jar.getKey(), manifestOnly(jar.getValue())));
            } catch (BundleException e) {
                return Optional.of("the manifest of " + jar.getKey() + " is invalid: "
                        + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            }
        }
        BundleCheck all = BundleCheck.resolve(bundles, framework.adapt(FrameworkWiring.class));
        BundleCheck check = new BundleCheck(all.unresolved().stream()
                .filter(one -> !excused.contains(one.bundle().getLocation()))
                .toList());
        if (check.foundMissing()) {
            return Optional.of(check.describe("; "));
        }
        for (BundleCheck.Unresolved conflicting : check.unresolved()) {
            try {
                // Only the failure of a start explains a conflict between providers. There is no code that it could
                // run.
                conflicting.bundle().start();
            } catch (BundleException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
        return Optional.empty();
    }

    private static InputStream manifestOnly(Path jar) throws IOException {
        BundleManifest all = BundleManifest.read(jar);
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        HEADERS.stream()
                .filter(name -> all.header(name) != null)
                .forEach(name -> manifest.getMainAttributes().putValue(name, all.header(name)));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new JarOutputStream(bytes, manifest).close();
        return new ByteArrayInputStream(bytes.toByteArray());
    }
}
