package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.version.Version;
import aQute.bnd.version.VersionRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the manual and the examples name is promised, and no promise leads to an inner seam. */
final class ApiLineTest {
    private static final Pattern PACKAGE = Pattern.compile("dev\\.quoin\\.(?:api|rpc)(?:\\.[a-z][a-z0-9]*\\b)+");
    private static final Pattern CODE_SPAN = Pattern.compile("`([A-Z]\\w+)[`.(]");
    private static final Pattern ARTIFACT =
            Pattern.compile("(?:dev\\.quoin:|mvn:dev\\.quoin/|dev\\.quoin</groupId>\\s*<artifactId>)([\\w.-]*\\w)");

    /** The BOM itself and the parent poms, whose versions a BOM cannot set. */
    private static final Set<String> OWN_VERSION = Set.of("quoin-bom", "quoin", "custom-distribution");

    private final ApiLine line;

    ApiLineTest() throws IOException {
        line = ApiLine.built();
    }

    @Test
    void eachPackageIsExportedOnce() throws IOException {
        // bnd's parser marks a repeated name with a tilde.
        assertThat(line.promised()).isNotEmpty().noneMatch(name -> name.endsWith("~"));
        assertThat(line.inner()).isNotEmpty().noneMatch(name -> name.endsWith("~"));
    }

    @Test
    void theManualAndTheExamplesNameNothingInner() throws IOException {
        Set<String> innerTypes = types(line.inner());
        innerTypes.removeAll(types(line.promised()));
        Map<String, Path> packages = new TreeMap<>();
        Map<String, Path> words = new TreeMap<>();
        for (Path file : manualAndExamples()) {
            String text = Files.readString(file);
            PACKAGE.matcher(text).results().forEach(match -> packages.put(match.group(), file));
            CODE_SPAN.matcher(text).results().forEach(match -> words.put(match.group(1), file));
        }
        assertThat(packages).containsKey("dev.quoin.api.filter");
        assertThat(words).containsKey("WriteAheadLogs");
        packages.keySet().removeAll(line.promised());
        words.keySet().retainAll(innerTypes);
        assertThat(packages).as("packages that are named and not promised").isEmpty();
        assertThat(words).as("inner types that are named").isEmpty();
    }

    @Test
    void promisedSignaturesReachNoInnerType() throws IOException {
        for (String name : ApiLine.BUNDLES) {
            assertThat(Signatures.of(BuiltBundle.of(name).classes(), line.promised()::contains))
                    .isNotEmpty()
                    .filteredOn(signature -> packagesIn(signature).anyMatch(line.inner()::contains))
                    .isEmpty();
        }
    }

    @Test
    void theCoreServicesAndEnginesThatUsersImplementAreConsumerTypes() throws IOException {
        List<String> names = new ArrayList<>(List.of("Backend", "BackendFactory", "BackendSnapshot", "LogReaders"));
        Pattern.compile("(?m)^\\| [^|`]+: `(\\w+)` \\|")
                .matcher(Files.readString(BuiltBundle.ROOT.resolve("distribution/docs/core-services.md")))
                .results()
                .forEach(row -> names.add(row.group(1)));
        assertThat(names).contains("Rafts", "Disk");
        try (Stream<Path> files = Files.walk(BuiltBundle.of("api").directory().resolve("src/main/java"))) {
            List<Path> sources = files.filter(
                            file -> names.contains(file.getFileName().toString().replace(".java", "")))
                    .toList();
            assertThat(sources)
                    .hasSameSizeAs(names)
                    .allSatisfy(file -> assertThat(file).content().contains("@ConsumerType"));
        }
    }

    @Test
    void anInnerPackageIsImportedFromTheSameReleaseOnly() throws IOException {
        for (BuiltBundle bundle : BuiltBundle.all()) {
            bundle.header("Import-Package").forEach((name, attributes) -> {
                if (line.inner().contains(name)) {
                    VersionRange range = new VersionRange(attributes.getVersion());
                    Version low = range.getLow();
                    assertThat(range.includes(new Version(low.getMajor(), low.getMinor(), low.getMicro() + 1)))
                            .as("%s imports %s %s", bundle.name(), name, range)
                            .isFalse();
                }
            });
        }
    }

    /** Users install this jar themselves. A member whose engine did not resolve after an upgrade could not open its store. */
    @Test
    void theRocksDbEngineImportsNothingInner() throws IOException {
        assertThat(BuiltBundle.of("backend.rocksdb").header("Import-Package").keySet())
                .contains("dev.quoin.api.backend")
                .doesNotContainAnyElementsOf(line.inner());
    }

    @Test
    void theJavadocLeavesOutTheInnerPackages() throws IOException {
        for (String name : List.of("api", "rpc")) {
            String pom = Files.readString(BuiltBundle.of(name).directory().resolve("pom.xml"));
            String excluded = pom.substring(pom.indexOf("<javadoc.excluded>"), pom.indexOf("</javadoc.excluded>"));
            assertThat(packagesIn(excluded).filter(exported -> !exported.equals("dev.quoin.api.release")))
                    .containsExactlyInAnyOrderElementsOf(line.inner().stream()
                            .filter(exported -> exported.startsWith("dev.quoin." + name))
                            .toList());
        }
    }

    @Test
    void theBomHasTheArtifactsThatTheManualAndTheExamplesName() throws IOException {
        // The tarball and the KAR file are named as files.
        Set<String> named = new TreeSet<>(Set.of("distribution"));
        for (Path file : manualAndExamples()) {
            named.addAll(artifactsIn(file));
        }
        named.removeAll(OWN_VERSION);
        assertThat(artifactsIn(BuiltBundle.ROOT.resolve("distribution/bom/pom.xml")))
                .filteredOn(name -> !OWN_VERSION.contains(name))
                .hasSameElementsAs(named);
    }

    private static List<String> artifactsIn(Path file) throws IOException {
        return ARTIFACT.matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static Stream<String> packagesIn(String text) {
        return PACKAGE.matcher(text).results().map(MatchResult::group);
    }

    /** The simple names of the top-level types in these packages. */
    private static Set<String> types(Set<String> packages) throws IOException {
        Set<String> names = new HashSet<>();
        for (String bundle : ApiLine.BUNDLES) {
            Path classes = BuiltBundle.of(bundle).classes();
            try (Stream<Path> files = Files.walk(classes)) {
                files.filter(file -> file.toString().endsWith(".class"))
                        .filter(file -> packages.contains(
                                classes.relativize(file.getParent()).toString().replace('/', '.')))
                        .forEach(file -> names.add(file.getFileName().toString().replace(".class", "")));
            }
        }
        return names;
    }

    private static List<Path> manualAndExamples() throws IOException {
        List<Path> found = new ArrayList<>();
        for (String folder : List.of("distribution/docs", "distribution/examples")) {
            try (Stream<Path> files = Files.walk(BuiltBundle.ROOT.resolve(folder))) {
                files.filter(file -> file.toString().matches(".*\\.(md|java|xml|txt|bnd|bndrun)"))
                        .filter(file ->
                                !BuiltBundle.ROOT.relativize(file).toString().contains("/target/"))
                        .forEach(found::add);
            }
        }
        return found;
    }
}
