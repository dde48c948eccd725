package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.LastRelease;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** From the last release to this one and back, in each of the orders that Karaf's users take, beside an application. */
@Tag("felix")
final class KarafUpgradeTest {
    private static final String OLD = LastRelease.VERSION;
    private static final Path OLD_KAR = LastRelease.home().resolve("quoin.kar");
    private static final Path NEW_KAR = Path.of(System.getProperty("quoin.kar")).normalize();
    private static final String NEW = NEW_KAR.getFileName().toString().replaceAll("^quoin-|-karaf\\.kar$", "");
    private static final List<String> MORE = List.of("quoin", "quoin-oidc", "quoin-deploy");
    private static final List<String> FEWER = List.of("quoin-api-v3", "quoin-storage-xodus", "quoin-commands");
    private static final String TRIM = "feature:install " + String.join(" ", FEWER) + "; feature:uninstall quoin";

    private final int port = Ports.free();
    private KarafContainer karaf;
    private Path storage;
    private boolean application;
    private int writes;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        karaf = KarafContainer.unpacked(directory);
        storage = directory.resolve("data/kar");
        karaf.configure(
                MemberSettings.ENDPOINT,
                Map.of(
                        "listen-client-urls",
                        "http://127.0.0.1:" + port,
                        "listen-peer-urls",
                        "http://127.0.0.1:" + Ports.free()));
    }

    @AfterEach
    void stop(TestInfo test) throws IOException {
        if (karaf != null) {
            karaf.close();
            Files.writeString(
                    Path.of("target", test.getTestMethod().orElseThrow().getName() + ".log"), karaf.log());
        }
    }

    /** Without an application, Quoin's bundles go with their archive. With one, some stay. */
    @Test
    @Tag("long")
    void theNewArchiveIsAddedAndRemovedWithAndWithoutAnApplication() throws Exception {
        deploy(OLD_KAR, "old");
        awaitOnly(OLD, List.of("quoin"));
        karaf.shell("feature:install quoin-oidc quoin-deploy");

        deploy(NEW_KAR, "new");
        awaitOnly(NEW, MORE);
        assertThat(karaf.shell("quoin:status")).contains("Quoin " + OLD + " is not in use", "rm ", "old.kar");
        startAgainAndAwaitTheFirstScan();
        awaitOnly(NEW, MORE);
        goBackByDeletingTheNewArchive();

        installApplication();
        finishAnUpgradeThatACrashHasInterrupted();
        goBackByDeletingTheNewArchive();

        stayWhileAnApplicationNamesTheRunningRepository();
    }

    /** The member may serve before File Install has listed the directory, and File Install misses a deletion until then. */
    private void startAgainAndAwaitTheFirstScan() throws Exception {
        int start = karaf.log().length();
        karaf = karaf.startedAgain();
        KarafContainer.await("the first scan")
                .until(() -> karaf.log().indexOf("old.kar is already installed", start) >= 0);
    }

    private void goBackByDeletingTheNewArchive() throws IOException {
        Files.delete(file("new"));
        awaitOnly(OLD, MORE);
        assertThat(archives()).containsExactly("old");
    }

    private void finishAnUpgradeThatACrashHasInterrupted() throws Exception {
        int start = karaf.log().length();
        deploy(NEW_KAR, "new");
        Pattern queued = Pattern.compile("(?s)Quoin \\S+ replaces.*Changes to perform");
        Await.that("the second of the two deployments")
                .pollInterval(Duration.ofMillis(100))
                .until(() -> queued.matcher(karaf.log()).find(start));
        ProcessHandle.of(karaf.pid()).orElseThrow().destroyForcibly();
        startAgainAndAwaitTheFirstScan();
        awaitOnly(NEW, MORE);
    }

    private void stayWhileAnApplicationNamesTheRunningRepository() throws Exception {
        Path repository = Files.writeString(karaf.home().resolve("application.xml"), """
                <features name="application" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
                  <repository>mvn:dev.quoin/features/%s/xml/features</repository>
                </features>""".formatted(OLD));
        karaf.shell("feature:repo-add " + repository.toUri());

        deploy(NEW_KAR, "new");
        KarafContainer.await("the refusal").until(() -> karaf.log().contains("upgrade that repository instead"));
        awaitOnly(OLD, MORE);
    }

    /** The issuer's line stays in the configuration after its feature was uninstalled, and must not bring the logins back. */
    @Test
    void theChosenFeaturesOutlastAnUpgradeAndACleanStart() throws Exception {
        configureAnIssuer();
        // Karaf takes an overwritten file for a deleted one if it has first installed it during its very first start.
        karaf.shell("kar:list");
        deploy(OLD_KAR, "quoin");
        awaitOnly(OLD, List.of("quoin", "quoin-oidc"));
        karaf.shell("feature:install quoin-deploy; feature:uninstall quoin-oidc");
        List<String> chosen = List.of("quoin", "quoin-deploy");

        deploy(NEW_KAR, "quoin");
        awaitOnly(NEW, chosen);

        karaf = karaf.startedClean();
        Await.until("the archive", () -> Files.exists(storage.resolve("quoin/quoin-seen")));
        awaitOnly(NEW, chosen);
    }

    @Test
    @Tag("long")
    void aSmallMemberStaysSmallWhetherItsArchiveIsReplacedWhileKarafRunsOrIsStopped() throws Exception {
        deploy(OLD_KAR, "old");
        awaitOnly(OLD, List.of("quoin"));
        installApplication();
        karaf.shell(TRIM);

        replaceWhileStopped("old", NEW_KAR, "new", NEW);
        remove("new");
        deploy(NEW_KAR, "quoin");
        awaitOnly(NEW, FEWER);
        replaceWhileStopped("quoin", OLD_KAR, "quoin", OLD);

        deploy(NEW_KAR, "new");
        awaitOnly(NEW, FEWER);
        remove("quoin");
        assertThat(karaf.shell("quoin:status")).doesNotContain("not in use");

        deploy(OLD_KAR, "old");
        awaitOnly(OLD, FEWER);
        remove("new");
        awaitOnly(OLD, FEWER);
    }

    @Test
    @Tag("long")
    void theFeaturesStayIfTheArchiveIsRemovedFirstFromAnotherStorage() throws Exception {
        karaf.close();
        storage = karaf.home().resolve("archives");
        KarafContainer.append(karaf.home(), "org.apache.karaf.kar.cfg", "karStorage=${karaf.base}/archives");
        KarafContainer.append(
                karaf.home(),
                "org.ops4j.pax.url.mvn.cfg",
                "org.ops4j.pax.url.mvn.defaultRepositories=${karaf.home.uri}system@id=system@snapshots,"
                        + "${karaf.base.uri}archives@id=archives@multi@snapshots");
        KarafContainer.append(
                karaf.home(), "org.apache.karaf.features.cfg", "autoRefresh=false", "serviceRequirements=enforce");
        // Without a record of chosen features, this configuration installs none.
        configureAnIssuer();
        karaf = karaf.startedAgain();
        deploy(NEW_KAR, "new");
        Await.until("the archive", () -> Files.exists(storage.resolve("new/quoin-seen")));
        awaitOnly(NEW, List.of("quoin"));
        installApplication();
        karaf.shell("feature:install quoin-oidc quoin-deploy");

        remove("new");
        deploy(NEW_KAR, "next");
        awaitOnly(NEW, MORE);
    }

    @Test
    @Tag("long")
    void aKarafWithoutAMemberOpensNoPortAndFoundsNone() throws Exception {
        Path archive = Files.copy(NEW_KAR, karaf.home().resolve("first.kar"));
        karaf.shell("kar:install --no-start " + archive.toUri() + "; feature:install quoin-singleton");
        installApplication();
        assertThat(karaf.shell("bundle:list -s -t 0 --no-format"))
                .containsPattern("Active.*dev.quoin.singleton")
                .doesNotContainPattern("Active.*dev.quoin.(endpoint|server)");

        List<String> singleton = List.of("quoin-singleton");
        karaf.shell("kar:uninstall first");
        deploy(NEW_KAR, "new");
        awaitBundles(NEW, singleton);
        assertThat(karaf.home().resolve("quoin-data")).doesNotExist();
    }

    private void replaceWhileStopped(String removed, Path archive, String name, String version) throws Exception {
        karaf.close();
        Files.delete(file(removed));
        deploy(archive, name);
        karaf = karaf.startedAgain();
        awaitOnly(version, FEWER);
        assertThat(archives()).containsExactly(name);
    }

    @Test
    @Tag("long")
    void theReleasesComeFromMavenAndAnApplicationThatNeedsTheWholeMemberMovesWithIt() throws Exception {
        publish(OLD_KAR);
        publish(NEW_KAR);
        // An offline Karaf often has only the bundles of the features that it runs.
        new Shell(karaf.home()).run("rm -r system/dev/quoin/rsa.discovery");
        karaf.shell(repository(OLD));
        karaf.installApplication("quoin");
        application = true;
        awaitOnly(OLD, List.of());

        // Karaf may first report conflicts between the bundles of both releases.
        karaf.attempt(repository(NEW) + "; feature:install quoin-upgrade/" + NEW);
        awaitOnly(NEW, List.of());
        karaf.shell("feature:install " + String.join(" ", MORE));
        karaf.attempt(repository(OLD) + "; feature:install --upgrade quoin/" + OLD);
        awaitOnly(OLD, MORE);
        karaf.attempt(repository(NEW) + "; feature:install quoin");
        awaitOnly(NEW, MORE);
    }

    @Test
    @Tag("long")
    void theMemberOutlastsAnotherProductsArchiveAStopAndASecondFileOfItsRelease() throws Exception {
        deploy(OLD_KAR, "old");
        awaitOnly(OLD, List.of("quoin"));
        installApplication();
        Path archive = Files.copy(NEW_KAR, karaf.home().resolve("first.kar"));
        karaf.attempt("feature:install quoin-oidc quoin-deploy; kar:install " + archive.toUri());
        awaitOnly(NEW, MORE);

        Path other = karaf.home().resolve("till.kar");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(other))) {
            zip.putNextEntry(new ZipEntry("repository/com/example/till/1/till-1-features.xml"));
            zip.write("""
                    <features name="till" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
                      <feature name="till" version="1"/>
                    </features>""".getBytes(StandardCharsets.UTF_8));
        }
        FileTime untouched = Files.getLastModifiedTime(file("old"));
        karaf.shell("kar:install " + other.toUri() + "; kar:uninstall till");
        assertThat(Files.getLastModifiedTime(file("old"))).isEqualTo(untouched);

        deploy(NEW_KAR, "second");
        Await.until("the second archive", () -> Files.exists(storage.resolve("second/quoin-seen")));
        awaitOnly(NEW, MORE);
        karaf.attempt("kar:install " + archive.toUri());
        awaitOnly(NEW, MORE);
        karaf.shell("feature:stop quoin; kar:uninstall first");
        awaitOnly(NEW, MORE);
    }

    private void configureAnIssuer() throws IOException {
        karaf.configure(
                "dev.quoin.member", Map.of("oidc-issuers", "url=https://127.0.0.1:" + Ports.free() + ",audience=etcd"));
    }

    private void installApplication() throws Exception {
        karaf.installApplication();
        application = true;
    }

    /** Puts an archive's artifacts into Karaf's own Maven repository. */
    private void publish(Path archive) throws Exception {
        Path jar = Path.of(System.getProperty("java.home"), "bin", "jar");
        new Shell(karaf.home()).run("'" + jar + "' xf '" + archive + "' repository && cp -r repository/. system");
    }

    private static String repository(String version) {
        return "feature:repo-add mvn:dev.quoin/features/" + version + "/xml/features";
    }

    private Path file(String name) {
        return karaf.home().resolve("deploy").resolve(name + ".kar");
    }

    private void deploy(Path archive, String name) throws IOException {
        Files.move(Files.copy(archive, karaf.home().resolve("whole")), file(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private void remove(String name) throws IOException {
        Files.delete(file(name));
        Await.until("the removal of " + name, () -> !archives().contains(name));
    }

    /** What {@code kar:list} shows. */
    private List<String> archives() throws IOException {
        try (Stream<Path> directories = Files.list(storage)) {
            return directories.map(path -> path.getFileName().toString()).toList();
        }
    }

    /** Waits for a release, and checks that its member has all earlier writes. */
    private void awaitOnly(String version, List<String> features) {
        awaitBundles(version, features);
        try (Client client = new Client(port)) {
            client.putWhenServed("key/" + writes++, version);
            assertThat(client.range("key/")).hasSize(writes);
        }
    }

    /** Waits until all of Quoin's bundles are of one release with these features, and they and the application run. */
    private void awaitBundles(String version, List<String> features) {
        String spelled = version.replace('-', '.');
        KarafContainer.await("the release " + version).untilAsserted(() -> {
            // lib.shared is only a manifest, which Karaf does not start after kar:install --no-start.
            String listed = karaf.shell("feature:list -r --no-format; bundle:list -s -t 0 --no-format")
                    .replaceAll("Resolved(?=.*dev.quoin.lib.shared)", "Active");
            assertThat(found(listed, "(?m)^(quoin\\S*)\\s+(\\S+)"))
                    .containsExactlyInAnyOrderElementsOf(
                            features.stream().map(name -> name + " " + spelled).toList());
            assertThat(found(listed, "(?m)^ *\\d+\\s+(\\w+)\\s+\\d+\\s+(\\S+)\\s+dev\\.quoin\\."))
                    .containsOnly("Active " + spelled);
            if (application) {
                assertThat(listed).containsPattern("Active.*" + KarafContainer.APPLICATION);
            }
        });
    }

    private static List<String> found(String text, String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1) + " " + match.group(2))
                .toList();
    }
}
