package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.header.Attrs;
import aQute.bnd.version.Version;
import aQute.bnd.version.VersionRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ManifestTest {
    private static final Path GOLDEN = Path.of("testdata/manifests");

    /** Who may speak gRPC and use the generated messages. */
    private static final Set<String> EDGES = Set.of(
            "v3",
            "v3.gateway",
            "v2",
            "proxy",
            "discovery",
            "client",
            "embedded",
            "spring",
            "singleton",
            "config",
            "rsa.discovery",
            "tracing",
            "archive",
            "archiver",
            "deploy",
            "profiling",
            "console",
            "kubernetes",
            "calls",
            "peer",
            "ctl",
            "etcdctl",
            "server",
            "endpoint",
            "rpc",
            "operations",
            "shell");
    /** Who may use the client library. */
    private static final Set<String> CLIENTS = Set.of(
            "client",
            "embedded",
            "spring",
            "proxy",
            "discovery",
            "etcdctl",
            "ctl",
            "singleton",
            "config",
            "rsa.discovery");
    /** Who may use the generated messages alone. */
    private static final Set<String> FORMATS = Set.of("api", "wal", "snapshot", "mvcc", "auth", "v2store", "limits");

    static List<BuiltBundle> bundles() throws IOException {
        return BuiltBundle.all();
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void wallIsAsReviewed(BuiltBundle bundle) throws IOException {
        new Golden(GOLDEN.resolve(bundle.name() + ".txt"))
                .check(bundle.summary().lines().toList());
    }

    @Test
    void everyBundleWasBuilt() throws IOException {
        assertThat(BuiltBundle.missing()).isEmpty();
    }

    @Test
    void everyGoldenFileHasItsBundle() throws IOException {
        if (BuiltBundle.rewrite()) {
            return;
        }
        Set<String> built = bundles().stream().map(BuiltBundle::name).collect(Collectors.toCollection(TreeSet::new));
        try (Stream<Path> files = Files.list(GOLDEN)) {
            assertThat(files.map(file -> file.getFileName().toString().replaceAll("\\.txt$", "")))
                    .containsExactlyInAnyOrderElementsOf(built);
        }
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void nameIsThatOfTheFolder(BuiltBundle bundle) {
        assertThat(bundle.text("Bundle-SymbolicName").replaceAll(";.*", "")).isEqualTo(bundle.rootPackage());
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void onlyContractsMessagesAndLibrariesExport(BuiltBundle bundle) {
        Set<String> exports = bundle.header("Export-Package").keySet();
        if (bundle.name().equals("api") || bundle.name().equals("rpc")) {
            assertThat(exports).isNotEmpty().allMatch(name -> name.startsWith(bundle.rootPackage() + "."));
        } else if (bundle.name().equals("client")) {
            assertThat(exports).containsExactly("dev.quoin.client");
        } else if (bundle.name().equals("embedded")) {
            // bnd derives the exports of this plain jar's module descriptor from these.
            assertThat(exports).containsExactly("dev.quoin.embedded", "dev.quoin.embedded.runtime");
        } else if (bundle.name().startsWith("lib.")) {
            assertThat(exports).isNotEmpty().noneMatch(name -> name.startsWith("dev.quoin."));
        } else {
            assertThat(exports).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void exportsHaveVersions(BuiltBundle bundle) {
        for (var export : bundle.header("Export-Package").entrySet()) {
            Attrs attributes = export.getValue();
            assertThat(attributes.getVersion())
                    .as("version of %s", export.getKey())
                    .isNotNull()
                    .isNotEqualTo("0.0.0");
        }
    }

    /** Packages have also grown in micro versions. With an older one, a bundle would resolve and then miss a class. */
    @ParameterizedTest
    @MethodSource("bundles")
    void importsExcludeOlderVersionsOfOurPackages(BuiltBundle bundle) throws IOException {
        Map<String, Attrs> exported = new HashMap<>();
        bundles().forEach(other -> exported.putAll(other.header("Export-Package")));
        bundle.header("Import-Package").forEach((name, attributes) -> {
            if (name.startsWith("dev.quoin.")) {
                assertThat(new VersionRange(attributes.getVersion()).getLow())
                        .as(name)
                        .isEqualTo(new Version(exported.get(name).getVersion()));
            }
        });
    }

    /** Otherwise Karaf's resolver stalls in an upgrade. The README of bundles/karaf explains why. */
    @ParameterizedTest
    @MethodSource("bundles")
    void nothingTiesABundleToTheApiOfAnotherRelease(BuiltBundle bundle) {
        String release =
                new Version(bundle.text("Bundle-Version")).getWithoutQualifier().toString();
        bundle.header("Import-Package").forEach((name, attributes) -> {
            if (name.startsWith("dev.quoin.api.")) {
                assertThat(attributes.get("release"))
                        .as("the attribute release of %s", name)
                        .isEqualTo(bundle.name().equals("backend.rocksdb") ? null : release);
            }
        });
        assertThat(bundle.header("Provide-Capability").values())
                .noneMatch(attributes -> attributes.getOrDefault("uses:", "").contains("dev.quoin.api."));
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void noBundleImportsAnother(BuiltBundle bundle) {
        boolean library = bundle.name().startsWith("lib.");
        SoftAssertions.assertSoftly(softly -> bundle.imports().stream()
                .filter(name -> name.startsWith("dev.quoin."))
                .filter(name -> !(name.equals("dev.quoin.client") && CLIENTS.contains(bundle.name())))
                .filter(name ->
                        !(name.startsWith("dev.quoin.embedded") && bundle.name().equals("spring")))
                .forEach(name -> softly.assertThat(name)
                        .satisfiesAnyOf(
                                contract -> assertThat(!library && contract.startsWith("dev.quoin.api."))
                                        .isTrue(),
                                message -> assertThat(!library && message.startsWith("dev.quoin.rpc."))
                                        .isTrue())));
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void messagesAndStubsAreUsedWhereTheyMay(BuiltBundle bundle) {
        String module = bundle.name();
        Stream<String> grpc = bundle.imports().stream()
                .filter(name -> name.startsWith("io.grpc") || name.startsWith("dev.quoin.rpc.grpc."));
        Stream<String> messages = bundle.imports().stream()
                .filter(name -> name.startsWith("dev.quoin.rpc.") || name.startsWith("com.google.protobuf"))
                .filter(name -> !name.equals("dev.quoin.rpc.wire"));
        if (module.startsWith("lib.") || EDGES.contains(module)) {
            return;
        }
        assertThat(grpc).as("gRPC in %s", module).isEmpty();
        if (!FORMATS.contains(module)) {
            assertThat(messages).as("messages in %s", module).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void onlyAdaptersImportTheirLibrary(BuiltBundle bundle) {
        String module = bundle.name();
        if (!module.equals("backend.xodus")) {
            assertThat(bundle.imports()).noneMatch(name -> name.startsWith("jetbrains.exodus"));
        }
        if (!module.equals("backend.mvstore")) {
            assertThat(bundle.imports()).noneMatch(name -> name.startsWith("org.h2"));
        }
        if (!Set.of("endpoint", "peer", "proxy", "client", "operations", "lib.grpc", "gocompat", "common")
                .contains(module)) {
            // v3 asks on which event loop it is, to answer there.
            boolean edge = Set.of("v3", "v3.gateway", "calls").contains(module);
            assertThat(bundle.imports())
                    .noneMatch(name -> name.startsWith("io.netty") && !(edge && name.startsWith("io.netty.util.")));
        }
    }
}
