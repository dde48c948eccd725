package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.differ.Baseline;
import aQute.bnd.differ.DiffPluginImpl;
import aQute.bnd.header.Parameters;
import aQute.bnd.osgi.Instructions;
import aQute.bnd.osgi.Jar;
import aQute.bnd.osgi.Processor;
import aQute.bnd.service.diff.Tree;
import aQute.bnd.service.diff.Type;
import aQute.lib.json.JSONCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * bnd's baseline check: each promised package has the semantic version that its changes since the last release call for. The baseline
 * is bnd's description of that release's API, so the check needs no repository. {@code -Dbaseline} records it anew if the check passes.
 */
final class BaselineTest {
    private static final Path BASELINES = Path.of("testdata/baseline");
    private static final String PACKAGE = "dev.quoin.api.filter";
    private static final String PROVIDER_TYPE = "org.osgi.annotation.versioning.ProviderType";

    private final DiffPluginImpl differ = new DiffPluginImpl();

    @ParameterizedTest
    @ValueSource(strings = {"api", "rpc", "client"})
    void exportedPackagesHaveSemanticVersions(String name) throws Exception {
        Path file = BASELINES.resolve(name + ".json.gz");
        Tree.Data built = describe(name);
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            Tree.Data released = new JSONCodec().dec().from(in).get(Tree.Data.class);
            assertThat(child(released, Type.API).children).isNotEmpty();
            Set<String> providerTypes = types(built)
                    .filter(type -> Arrays.stream(type.children).anyMatch(part -> part.name.equals(PROVIDER_TYPE)))
                    .map(type -> type.name)
                    .collect(Collectors.toSet());
            for (Tree.Data bundle : List.of(built, released)) {
                removeProtocDetails(bundle);
                ignoreExportAnnotations(bundle);
                ignoreDefaults(bundle, providerTypes);
            }
            assertThat(mismatches(built, released)).isEmpty();
        }
        if (System.getProperty("baseline") != null) {
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
                new JSONCodec().enc().to(out).put(describe(name)).flush();
            }
        }
    }

    /** These are plain jars without package versions, so their baseline is the list of their signatures. */
    @ParameterizedTest
    @ValueSource(strings = {"embedded", "junit"})
    void theApiOfAKitOnlyGrows(String name) throws IOException {
        Path file = BASELINES.resolve(name + ".txt");
        BuiltBundle kit = BuiltBundle.of(name);
        NavigableSet<String> built = Signatures.of(kit.classes(), kit.rootPackage()::equals);
        NavigableSet<String> recorded = new TreeSet<>(Files.readAllLines(file));
        assertThat(recorded).isNotEmpty();
        assertThat(Signatures.breaks(recorded, built)).isEmpty();
        if (System.getProperty("baseline") != null) {
            Files.write(file, built);
        }
    }

    @Test
    void aReleasedRecordKeepsItsComponents() throws IOException {
        List<String> built = new ArrayList<>();
        for (String name : List.of("api", "client", "embedded", "junit", "exam")) {
            BuiltBundle bundle = BuiltBundle.of(name);
            Set<String> exported = name.equals("api") ? ApiLine.built().promised() : Set.of(bundle.rootPackage());
            built.addAll(RecordComponents.of(bundle.classes(), exported::contains));
        }
        Path file = BASELINES.resolve("records.txt");
        assertThat(Files.readAllLines(file))
                .as("released records, whose patterns would no longer compile; add a type instead of a component")
                .isNotEmpty()
                .isSubsetOf(built);
        if (System.getProperty("baseline") != null) {
            Files.write(file, built);
        }
    }

    /**
     * Removes what only some versions of protoc generate, and no program depends on: an internal class that holds a file's descriptor,
     * and the override of a method that every message inherits anyway. bnd does not see what is inherited from another jar.
     */
    private static void removeProtocDetails(Tree.Data bundle) {
        for (Tree.Data exported : child(bundle, Type.API).children) {
            keep(exported, type -> !type.name.endsWith("$InternalDescriptors"));
            for (Tree.Data type : exported.children) {
                if (Arrays.stream(type.children).anyMatch(member -> member.name.equals("getParserForType()"))) {
                    keep(type, member -> !member.name.equals("getDescriptorForType()"));
                }
            }
        }
    }

    /** Whether an annotation or {@code bnd.bnd} exports a package makes no difference to a program. */
    private static void ignoreExportAnnotations(Tree.Data bundle) {
        for (Tree.Data exported : child(bundle, Type.API).children) {
            keep(exported, part -> !part.name.equals("org.osgi.annotation.bundle.Export"));
        }
    }

    /** Only Quoin implements a {@code ProviderType}, so it is no promise that one of its methods has a default. */
    private static void ignoreDefaults(Tree.Data bundle, Set<String> providerTypes) {
        types(bundle)
                .filter(type -> providerTypes.contains(type.name))
                .flatMap(type -> Arrays.stream(type.children))
                .filter(member -> member.type == Type.METHOD)
                .forEach(method -> keep(method, part -> !part.name.equals("abstract")));
    }

    private static Stream<Tree.Data> types(Tree.Data bundle) {
        return Arrays.stream(child(bundle, Type.API).children).flatMap(exported -> Arrays.stream(exported.children));
    }

    @Test
    void aNewTypeNeedsANewMinorVersionAndARemovedOneANewMajorVersion() throws Exception {
        Tree.Data whole = describe("api");
        Tree.Data reduced = describe("api");
        keep(
                Arrays.stream(child(reduced, Type.API).children)
                        .filter(exported -> exported.name.equals(PACKAGE))
                        .findFirst()
                        .orElseThrow(),
                type -> !type.name.equals(PACKAGE + ".RequestFilter"));
        assertThat(mismatches(whole, reduced))
                .singleElement()
                .asString()
                .matches(PACKAGE + " is \\S+ and needs 1\\.[1-9]\\d*\\.0");
        assertThat(mismatches(reduced, whole)).singleElement().asString().endsWith("needs 2.0.0");
    }

    /** Without the resources and the inner packages, which promise nothing. The root's comment is the header {@code Export-Package}. */
    private Tree.Data describe(String name) throws Exception {
        try (Jar jar = new Jar(BuiltBundle.of(name).classes().toFile())) {
            Tree.Data bundle = differ.tree(jar).serialize();
            keep(bundle, part -> part.type != Type.RESOURCES);
            Set<String> promised = ApiLine.built().promised();
            keep(child(bundle, Type.API), exported -> promised.contains(exported.name));
            Parameters exports = BuiltBundle.of(name).header("Export-Package");
            exports.keySet().retainAll(promised);
            bundle.comment = exports.toString();
            return bundle;
        }
    }

    private List<String> mismatches(Tree.Data built, Tree.Data released) throws Exception {
        try (Processor reporter = new Processor()) {
            return new Baseline(reporter, differ)
                            .baseline(
                                    differ.deserialize(built),
                                    exports(built),
                                    differ.deserialize(released),
                                    exports(released),
                                    new Instructions("*"))
                            .stream()
                            .filter(info -> info.mismatch)
                            .map(info -> info.packageName + " is " + info.newerVersion + " and needs "
                                    + info.suggestedVersion)
                            .toList();
        }
    }

    private static Parameters exports(Tree.Data bundle) {
        return new Parameters(bundle.comment);
    }

    private static Tree.Data child(Tree.Data parent, Type type) {
        return Arrays.stream(parent.children)
                .filter(child -> child.type == type)
                .findFirst()
                .orElseThrow();
    }

    private static void keep(Tree.Data parent, Predicate<Tree.Data> kept) {
        parent.children = Arrays.stream(parent.children).filter(kept).toArray(Tree.Data[]::new);
    }
}
