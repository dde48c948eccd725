package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The faults of a deployment that no member meets in its own turn. */
@Tag("long")
final class DeployLateFaultsTest {
    private static final String NAME = "com.example.late";

    @TempDir
    Path directory;

    private Deployer deployer;

    @BeforeEach
    void makeKeys() throws IOException {
        deployer = new Deployer(directory);
    }

    @Test
    void aFilterThatFailsAfterItsMembersTurnFailsTheRollout() throws IOException {
        try (Cluster cluster = Members.startThree(
                directory, member -> deployer.trustedBy(member).alwaysEmbedded())) {
            deployer.use("--endpoints=" + cluster.member(0).endpoint());
            String file = file("10s");
            CompletableFuture<String> apply = CompletableFuture.supplyAsync(() -> deployer.fails("apply", file));
            Server first = Await.that("the end of the first turn")
                    .until(
                            () -> cluster.members().stream()
                                    .filter(member -> member.log().contains("this member runs deployment 1"))
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow();
            assertThat(first.tryPrint("put", "poison", "v")).contains("LateFault failed");

            assertThat(apply.join())
                    .contains(first.name() + ": the filter of " + NAME + " failed on a request", "It was rolled back.");
            cluster.members().forEach(member -> Cluster.put(member, "poison", "v"));
        }
    }

    @Test
    void theStepThatTheErrorNamesBringsBackAClusterThatAPluginKeepsFromStarting() throws IOException {
        try (Cluster cluster = deployer.startThreeWithOneProcess(directory)) {
            deployer.use("--endpoints=" + cluster.member(0).endpoint());
            deployer.succeeds("apply", file("0s"));
            Cluster.put(cluster.member(0), "kept", "acknowledged");
            Server process = cluster.member(0);
            process.kill();
            cluster.member(1).stop();
            cluster.member(2).stop();

            Files.createFile(directory.resolve("blocks"));
            process.launch().awaitLine(NAME + " has not started within");
            assertThat(process.log()).contains("move its jar out of");
            process.kill();

            Files.createFile(directory.resolve("exits"));
            process.launch().awaitExit();
            String step = "move its jar out of " + process.data().resolve("quoin.bundles");
            assertThat(process.log().lines()).anyMatch(line -> line.contains("System.exit") && line.contains(step));
            for (Server member : cluster.members()) {
                Files.delete(member.data().resolve("quoin.bundles/" + NAME + ".jar"));
                member.alwaysEmbedded().launch();
            }
            for (Server member : cluster.members()) {
                member.awaitHealthy();
                member.awaitAnswer("/readyz", "the request filter of " + NAME + " is missing");
            }
            deployer.succeeds("rollback");
            deployer.awaitConverged();
            for (Server member : cluster.members()) {
                assertThat(member.print("get", "kept")).contains("acknowledged");
            }
        }
    }

    @Test
    void aMemberDoesNotBeginToServeWithoutAPublicKeyButOneThatHasServedGoesOn() throws IOException {
        Path elsewhere = Files.move(deployer.publicKey(), directory.resolve("elsewhere.pub"));
        try (Server member =
                deployer.trustedBy(Members.embedded(directory.resolve("data"))).launch()) {
            member.awaitAnswer("/readyz", deployer.publicKey() + " does not exist");
            member.await("the status", () -> member.tryQuoin("status").text().contains("correct --deploy-public-keys"));
            assertThat(member.tryQuoin("status").status()).isEqualTo(1);
            Files.move(elsewhere, deployer.publicKey());
            member.awaitReady();

            member.stop();
            Files.delete(deployer.publicKey());
            Cluster.put(member.startReady(), "k", "v");
        }
    }

    private String file(String trial) throws IOException {
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="late" init="1" immediate="true">
                  <implementation class="com.example.late.LateFault"/>
                  <property name="directory" value="%s"/>
                  <service><provide interface="dev.quoin.api.filter.RequestFilter"/></service>
                </scr:component>
                """.formatted(directory);
        Path jar = ThirdParty.pack(
                directory,
                NAME,
                "1.0.0",
                Map.of(
                        "Import-Package",
                        "com.google.protobuf,dev.quoin.api.filter,dev.quoin.rpc.etcdserverpb",
                        "Service-Component",
                        "late.xml"),
                Map.of("late.xml", component));
        return deployer.text("{bundles: '%s', required-filters: %s, trial: %s}".formatted(jar, NAME, trial));
    }
}
