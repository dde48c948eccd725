package dev.quoin.itests.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ClassesTest {
    private static final Pattern EMPTY_WORDS = Pattern.compile(".*(Impl|Utils?|Helper|Manager)|Abstract.*");

    /** Libraries of ours that their users embed. */
    private static final Set<String> EMBEDDED = Set.of(
            "dev.quoin.kubernetes",
            "dev.quoin.embedded.runtime",
            "dev.quoin.etcdctl.cli",
            "dev.quoin.settings.update",
            "dev.quoin.deploy.format",
            "dev.quoin.calls",
            "dev.quoin.calls.lease",
            "dev.quoin.calls.member",
            "dev.quoin.calls.stream",
            "dev.quoin.client.progress",
            "dev.quoin.common.admission",
            "dev.quoin.common.browser",
            "dev.quoin.common.datadir",
            "dev.quoin.common.errors",
            "dev.quoin.common.file",
            "dev.quoin.common.http",
            "dev.quoin.common.karaf",
            "dev.quoin.common.manifest",
            "dev.quoin.common.netty",
            "dev.quoin.common.prometheus",
            "dev.quoin.common.resolve",
            "dev.quoin.common.token",
            "dev.quoin.common.v2",
            "dev.quoin.gocompat.asn1",
            "dev.quoin.gocompat.errors",
            "dev.quoin.gocompat.flags",
            "dev.quoin.gocompat.json",
            "dev.quoin.gocompat.net",
            "dev.quoin.gocompat.netty",
            "dev.quoin.gocompat.pem",
            "dev.quoin.gocompat.text",
            "dev.quoin.gocompat.x509",
            "dev.quoin.os");

    private static final Map<String, JavaClasses> READ = new HashMap<>();

    /** Ours; what a library bundle embeds is not. */
    static List<BuiltBundle> bundles() throws IOException {
        return BuiltBundle.all();
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void packagesAreNullMarked(BuiltBundle bundle) {
        JavaClasses classes = classesOf(bundle);
        Set<String> marked = classes.stream()
                .filter(type -> type.getSimpleName().equals("package-info"))
                .filter(type -> type.isAnnotatedWith("org.jspecify.annotations.NullMarked"))
                .map(JavaClass::getPackageName)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> packages =
                classes.stream().map(JavaClass::getPackageName).collect(Collectors.toCollection(TreeSet::new));
        assertThat(marked).isEqualTo(packages);
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void packagesHaveNoCycles(BuiltBundle bundle) {
        if (bundle.name().equals("rpc")) {
            return;
        }
        // The root package is a slice too.
        slices().matching("dev.quoin.(**)")
                .should()
                .beFreeOfCycles()
                .allowEmptyShould(true)
                .check(classesOf(bundle));
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void classesLiveBelowTheRootPackage(BuiltBundle bundle) {
        String root = bundle.rootPackage();
        // This tool is no provider. It encrypts its temporary files, also in a distribution without that bundle.
        String alsoEmbedded = bundle.name().equals("archiver") ? "dev.quoin.encryption" : root;
        assertThat(classesOf(bundle).stream().map(JavaClass::getPackageName))
                .filteredOn(name -> !name.equals(alsoEmbedded))
                .allMatch(name -> name.equals(root) || name.startsWith(root + ".") || EMBEDDED.contains(name));
    }

    @ParameterizedTest
    @MethodSource("bundles")
    void namesSayHow(BuiltBundle bundle) {
        if (bundle.name().equals("rpc")) {
            return;
        }
        assertThat(classesOf(bundle).stream()
                        .map(JavaClass::getSimpleName)
                        .filter(name -> EMPTY_WORDS.matcher(name).matches()))
                .isEmpty();
    }

    /** A wrapper of a file may forward that method past its own {@code write}. Use {@code ForwardingDiskFile.appenderOf}. */
    @ParameterizedTest
    @MethodSource("bundles")
    void noFileIsAskedForItsAppender(BuiltBundle bundle) {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.quoin.api.forwarding")
                .should()
                .callMethod("dev.quoin.api.env.DiskFile", "appender")
                .allowEmptyShould(true)
                .check(classesOf(bundle));
    }

    @Test
    void raftTouchesNothingOutside() throws IOException {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.io..", "java.nio..", "java.net..", "java.util.concurrent..")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Thread.class, java.util.Random.class, java.time.Clock.class)
                .check(classesOf(BuiltBundle.of("raft")));
    }

    /** The others use contracts, libraries, etcdctl's options, the shell's commands, and the server's package for tools. */
    @Test
    void onlyCtlsPackageOfflineReachesIntoProviders() throws IOException {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.quoin.ctl.offline")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "dev\\.quoin\\.(?!(ctl|archiver|api|rpc|client|common|gocompat|os|kubernetes|deploy\\.format|etcdctl\\.cli|shell\\.commands|server\\.offline)\\.).*")
                .check(classesOf(BuiltBundle.of("ctl")));
    }

    /** Read once for all rules, which takes far longer than the rules. */
    private static JavaClasses classesOf(BuiltBundle bundle) {
        return READ.computeIfAbsent(bundle.name(), name -> read(bundle));
    }

    private static JavaClasses read(BuiltBundle bundle) {
        return new ClassFileImporter()
                .withImportOption(location -> location.contains("/dev/quoin/"))
                .importPath(bundle.classes());
    }
}
