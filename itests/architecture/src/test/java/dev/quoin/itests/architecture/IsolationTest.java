package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * The bundles of the features for Karaf share nothing but Quoin's API with the other bundles of a container.
 *
 * <p>They must resolve, and import nothing optionally but the JDK.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class IsolationTest {
    private static final String PACKAGE = PackageNamespace.PACKAGE_NAMESPACE;
    private static final Path HOME = BuiltBundle.ROOT.resolve("distribution/target/quoin");
    private static final Pattern BUNDLE = Pattern.compile("mvn:([^/]+)/([^/]+)/([^/<]+)(?:/jar/(\\w+))?</bundle>");

    private Framework framework;
    private List<Bundle> bundles;

    @BeforeAll
    void install(@TempDir Path cache) throws BundleException, IOException {
        framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow()
                .newFramework(Map.of(Constants.FRAMEWORK_STORAGE, cache.toString()));
        framework.init();
        installAll(HOME.resolve("features/felix.xml"));
        bundles = installAll(BuiltBundle.ROOT.resolve("features/target/karaf/feature.xml"));
    }

    private List<Bundle> installAll(Path features) throws BundleException, IOException {
        List<Bundle> installed = new ArrayList<>();
        for (MatchResult url :
                BUNDLE.matcher(Files.readString(features)).results().toList()) {
            if (url.group(2).equals("karaf")) {
                // It imports Karaf's API, and none of Quoin's libraries.
                continue;
            }
            Path folder = url.group(2).equals("lib.isolated")
                    ? BuiltBundle.ROOT.resolve("bundles/lib.isolated/target")
                    : HOME.resolve(Path.of("system", url.group(1).replace('.', '/'), url.group(2), url.group(3)));
            String name = url.group(2) + "-" + url.group(3) + (url.group(4) == null ? "" : "-" + url.group(4)) + ".jar";
            installed.add(framework
                    .getBundleContext()
                    .installBundle("reference:" + folder.resolve(name).toUri()));
        }
        return installed;
    }

    @AfterAll
    void stop() throws BundleException, InterruptedException {
        framework.stop();
        framework.waitForStop(0);
    }

    @Test
    void everyBundleResolvesAgainstTheIsolatedLibraries() {
        framework.adapt(FrameworkWiring.class).resolveBundles(bundles);
        assertThat(bundles)
                .filteredOn(bundle -> bundle.getState() == Bundle.INSTALLED)
                .as("bundles with an import that lib.isolated does not match; see its README")
                .isEmpty();
    }

    @Test
    void onlyThePackagesOfTheApiAreVisible() {
        assertThat(bundles.stream()
                        .flatMap(bundle -> bundle.adapt(BundleRevision.class).getDeclaredCapabilities(PACKAGE).stream())
                        .filter(export -> !export.getDirectives().containsKey(Constants.MANDATORY_DIRECTIVE))
                        .map(export -> String.valueOf(export.getAttributes().get(PACKAGE)))
                        .filter(name -> !name.startsWith("dev.quoin.") && !name.startsWith("org.osgi.service."))
                        .filter(name -> !name.startsWith("org.apache.felix.scr.")))
                .containsOnly(
                        "com.google.common.util.concurrent",
                        "com.google.protobuf",
                        "io.grpc",
                        "io.grpc.inprocess",
                        "io.grpc.protobuf",
                        "io.grpc.protobuf.lite",
                        "io.grpc.stub",
                        "io.grpc.stub.annotations",
                        "io.grpc.util");
    }

    /** Karaf refreshes a bundle as soon as another one satisfies its optional import. No bundle brings the JDK's packages. */
    @Test
    void noBundleImportsOptionallyFromAnother() throws IOException {
        Set<String> jdk = ModuleFinder.ofSystem().findAll().stream()
                .flatMap(module -> module.descriptor().packages().stream())
                .collect(Collectors.toSet());
        List<String> optional = new ArrayList<>();
        for (BuiltBundle bundle : BuiltBundle.all()) {
            if (bundle.directory().getParent().endsWith("bundles")) {
                bundle.header(Constants.IMPORT_PACKAGE).forEach((name, attributes) -> {
                    if (attributes.containsValue(Constants.RESOLUTION_OPTIONAL) && !jdk.contains(name)) {
                        optional.add(bundle.name() + " imports " + name);
                    }
                });
            }
        }
        assertThat(optional)
                .as("optional imports; make them mandatory or dynamic")
                .isEmpty();
    }
}
