package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.QuoinRelease;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What each release offered is still offered. The files in {@code testdata/released} are never rewritten. */
final class ReleaseTest {
    private static final Path RELEASED = Path.of("testdata/released");
    private static final Set<String> TEST_KITS = Set.of("junit", "exam");

    @ParameterizedTest
    @CsvSource({
        "EARLY_BUILD_1, api",
        "EARLY_BUILD_1, rpc",
        "EARLY_BUILD_1, junit",
        "EARLY_BUILD_2, api",
        "EARLY_BUILD_2, rpc",
        "EARLY_BUILD_2, client",
        "EARLY_BUILD_2, junit",
        "EARLY_BUILD_2, exam",
        "EARLY_BUILD_3, api",
        "EARLY_BUILD_3, rpc",
        "EARLY_BUILD_3, client",
        "EARLY_BUILD_3, junit",
        "EARLY_BUILD_3, exam"
    })
    void exportedTypesOnlyGrow(QuoinRelease release, String folder) throws IOException {
        NavigableSet<String> released;
        try (InputStream in = new GZIPInputStream(
                Files.newInputStream(RELEASED.resolve(release.commit()).resolve(folder + ".txt.gz")))) {
            released = new TreeSet<>(new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList());
        }
        BuiltBundle bundle = BuiltBundle.of(folder);
        Set<String> exported = TEST_KITS.contains(folder)
                ? Set.of("dev.quoin." + folder)
                : bundle.header("Export-Package").keySet();
        // Every message inherits this method from GeneratedMessage. Only some versions of protoc also override it.
        released.removeIf(line -> line.endsWith("$Descriptor getDescriptorForType();")
                && released.contains(
                        line.substring(0, line.indexOf(':')) + ": is a com.google.protobuf.GeneratedMessage"));
        assertThat(released).isNotEmpty();
        assertThat(Signatures.breaks(released, Signatures.of(bundle.classes(), exported::contains)))
                .isEmpty();
    }

    /**
     * A bundle that was built against a release imports a package up to its next major version. If it implements a {@code ProviderType}
     * of the package, it imports up to the next minor version.
     */
    @ParameterizedTest
    @EnumSource
    void theImportRangesOfEarlierBundlesMatchAnExport(QuoinRelease release) throws IOException {
        List<String> now = new ArrayList<>();
        for (String folder : List.of("api", "rpc", "client")) {
            BuiltBundle.of(folder)
                    .header("Export-Package")
                    .forEach((name, attributes) -> now.add(name.replace("~", "") + " " + attributes.getVersion()));
        }
        for (String released :
                Files.readAllLines(RELEASED.resolve(release.commit()).resolve("packages.txt"))) {
            String range =
                    hasProviderType(released.split(" ", -1)[0]) ? released + "." : released.replaceFirst("\\d+$", "");
            assertThat(now).as(released).anyMatch(export -> export.startsWith(range));
        }
    }

    private static boolean hasProviderType(String name) throws IOException {
        if (name.equals("dev.quoin.client")) {
            // The client has no file of signatures, so its sources decide.
            Path sources = Path.of("../../bundles/client/src/main/java/dev/quoin/client");
            try (DirectoryStream<Path> files = Files.newDirectoryStream(sources, "*.java")) {
                for (Path file : files) {
                    if (Files.readString(file).contains("@ProviderType")) {
                        return true;
                    }
                }
            }
            return false;
        }
        Path signatures = Path.of("testdata/api", name + ".txt");
        return !Files.exists(signatures) || Files.readString(signatures).contains("@ProviderType");
    }

    @ParameterizedTest
    @EnumSource
    void flagsAndFeaturesKeepTheirNames(QuoinRelease release) throws IOException {
        assertThat(names(
                        "bundles/settings/src/main/resources/dev/quoin/settings/flags/flags.txt",
                        "(?m)^([\\w.-]+) \\|"))
                .containsAll(
                        Files.readAllLines(RELEASED.resolve(release.commit()).resolve("flags.txt")));
        assertThat(names("features/src/main/feature/feature.xml", "<feature name=\"([^\"]+)\""))
                .containsAll(
                        Files.readAllLines(RELEASED.resolve(release.commit()).resolve("features.txt")));
    }

    @Test
    void findsARemovedMemberAndANewAbstractMethod() {
        NavigableSet<String> released = new TreeSet<>(List.of("A: public abstract void a();", "A: public void b();"));
        NavigableSet<String> now = new TreeSet<>(
                List.of("A: public default void a();", "A: public abstract void c();", "B: public abstract void d();"));
        assertThat(Signatures.breaks(released, now))
                .containsExactly("gone: A: public void b();", "new and abstract: A: public abstract void c();");
    }

    private static List<String> names(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(BuiltBundle.ROOT.resolve(file)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
