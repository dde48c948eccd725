package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Versions that are no good. One member for all of them: after each it is as it was before, and its clients noticed nothing. */
@ExtendWith(SharedMember.class)
final class BadUpdateTest {
    private static final String VERSION = "9.0.0";

    @TempDir
    static Path directory;

    private static Server member;

    private Load load;

    @BeforeAll
    static void start(Server shared) {
        member = shared;
    }

    @BeforeEach
    void work() {
        load = new Load(member);
        load.awaitMore(20);
    }

    @AfterEach
    void nothingIsLeftOfItAndNothingIsLost() throws IOException {
        try (Load ending = load) {
            ending.awaitMore(20);
            Map<String, String> acknowledged = ending.finish();
            assertThat(ending.errors()).isEmpty();
            assertThat(ending.stored(0)).containsAllEntriesOf(acknowledged);
        }
        assertThat(member.isAlive()).isTrue();
        assertThat(member.quoin("status")).containsPattern("state +serving");
        assertThat(member.quoin("bundles")).doesNotContain(VERSION);
        assertThat(member.data().resolve("quoin.updates").toFile().list()).isNullOrEmpty();
    }

    /** Tries the version; it must be taken back, and say what is wrong with it. */
    private static void assertTakenBack(String name, Path version, String... reasons) throws IOException {
        Output refused = member.tryQuoin("bundle", "update", name, version.toString());
        assertThat(refused.text()).contains(reasons).contains("rolled back to the previous version");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(member.quoin("bundles"))
                .containsPattern("dev\\.quoin\\." + name + " +\\S+ +running")
                .doesNotContain(VERSION);
    }

    private static Path unresolvable(String name) throws IOException {
        return Repacked.unresolvable(name, VERSION, directory);
    }

    @Test
    void aBundleWithoutItsImportsIsTakenBack() throws IOException {
        assertTakenBack("v3", unresolvable("v3"), "cannot be resolved: missing package not.there");
    }

    @Test
    void anExporterWithoutItsImportsIsTakenBack() throws IOException {
        assertTakenBack("api", unresolvable("api"), "not.there");
    }

    /** Nothing that runs misses the package, but the next start of the process would. */
    @Test
    void anExporterThatAStoppedBundleCouldNotUseIsTakenBack() throws IOException {
        Path withoutExports = Repacked.changed("h2-mvstore", directory.resolve("h2-hidden.jar"), attributes -> {
            attributes.putValue("Bundle-Version", VERSION);
            attributes.remove(new Attributes.Name("Export-Package"));
        });
        member.quoin("bundle", "stop", "backend.mvstore");

        Output refused = member.tryQuoin("bundle", "update", "com.h2database.mvstore", withoutExports.toString());

        assertThat(refused.text())
                .contains("dev.quoin.backend.mvstore, which is stopped", "rolled back to the previous version");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(member.quoin("bundles")).containsPattern("backend\\.mvstore .*stopped");
        assertThat(member.quoin("bundle", "start", "backend.mvstore")).contains("started");
    }

    @Test
    void whatTheMemberDoesNotServeWithIsTakenBack() throws IOException {
        Path broken = Repacked.without("dev/quoin/wal/SegmentReader.class", "wal", VERSION, directory);
        assertTakenBack("wal", broken, "the member fails to start with it");
    }

    /** Every component is active. The failure comes on a thread of the bundle's own, with the WAL or a port open. */
    @ParameterizedTest
    @CsvSource({"server, MemberPublisher, the member fails to start with it", "endpoint, GrpcListener, GrpcListener"})
    void aLinkageErrorHalfWayThroughOpeningIsTakenBack(String name, String lost, String cause) throws IOException {
        assertTakenBack(name, Repacked.without(".*/" + lost + ".class", name, VERSION, directory), cause);
    }

    /** Delayed and immediate components, an engine, one that the launcher refreshes, and the one that runs the command. */
    @ParameterizedTest
    @CsvSource({
        "v2, .*class, ClassNotFoundException: dev.quoin.v2.V2Component",
        "v3.gateway, .*class, ClassNotFoundException",
        "v3, OSGI-INF/.*KvService.xml, its description is not in the jar",
        "v3, .*/WatchHandler.class, WatchHandler",
        "backend.xodus, .*XodusFactory.class, ClassNotFoundException",
        "client, .*ClientComponent.class, ClassNotFoundException",
        "operations, .*/OperationsWiring.class, dev.quoin.operations.OperationsWiring"
    })
    void aJarThatLostFilesIsTakenBack(String name, String lost, String cause) throws IOException {
        assertTakenBack(name, Repacked.without(lost, name, VERSION, directory), "failed", cause);
        member.awaitAnswer("/v2/keys/", "\"action\":\"get\"");
    }

    @Test
    void aVersionThatMakesTheCheckThrowIsTakenBack() throws IOException {
        String name = "com.example.ports";
        Map<String, String> throwing = Map.of(
                "Import-Package",
                "dev.quoin.api.endpoint,org.osgi.framework",
                "Bundle-Activator",
                name + ".ThrowingPorts");
        Path good = ThirdParty.pack(directory, name, "1.0.0", Map.of(), Map.of());
        Path bad = ThirdParty.pack(directory, name, VERSION, throwing, Map.of());
        member.quoin("bundle", "install", good.toString());
        try {
            Output refused = member.tryQuoin("bundle", "update", name, bad.toString());

            assertThat(refused.text()).contains("no answer about the ports", "rolled back to the previous version");
            assertThat(member.quoin("bundles", "--all")).containsPattern(name + " +1\\.0\\.0 +running");
        } finally {
            member.quoin("bundle", "uninstall", name);
        }
    }

    @Test
    void aJarThatNamesNoComponentsIsTakenBack() throws IOException {
        Path bare = Repacked.changed("v2", directory.resolve("v2-bare.jar"), attributes -> {
            attributes.putValue("Bundle-Version", VERSION);
            attributes.remove(new Attributes.Name("Service-Component"));
        });
        assertTakenBack("v2", bare, "V2Component was active and is gone");
    }

    @Test
    void aLibraryThatBreaksAComponentOfItsImporterIsTakenBack() throws IOException {
        Path broken = Repacked.without(".*/v2/V2Requests.class|.*/Discovery.class", "api", VERSION, directory);
        assertTakenBack("api", broken, "component", "failed");
    }

    /** Each waits 5 s for the service. Of these, the launcher replaces {@code operations}. */
    static List<String> waiting() {
        return Extent.of(List.of("v3"), List.of("operations", "endpoint", "metrics"));
    }

    /** Its bundle starts, its components wait for ever: clients would miss it, and nothing else would notice. */
    @ParameterizedTest
    @MethodSource("waiting")
    void whatWaitsForAServiceThatNobodyOffersIsTakenBack(String name) throws IOException {
        assertTakenBack(name, Repacked.waiting(name, VERSION, directory), Repacked.ABSENT);
    }

    @Test
    void aJarOfAnotherBundleIsRefused() throws IOException {
        Output refused =
                member.tryQuoin("bundle", "update", "wal", unresolvable("v3").toString());
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.text()).contains("is dev.quoin.v3 " + VERSION + ", not dev.quoin.wal");
    }
}
