package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A deployed engine that goes wrong after it has got the stores of all members. */
@Tag("long")
final class DeployFailingEngineTest {

    private static final String STEP = "move <data-dir>/member/snap/backend away";

    @TempDir
    Path directory;

    private final List<String> written = new ArrayList<>();
    private Deployer deployer;
    private BadBundle bundle;
    private Cluster cluster;

    private void deployTheEngine(Consumer<Server> setUp) throws IOException {
        deployer = new Deployer(directory.resolve("operator"));
        bundle = new BadBundle(directory, deployer);
        cluster = Members.startThree(
                directory, member -> setUp.accept(deployer.trustedBy(member).flags("--snapshot-count=20")));
        deployer.use("--endpoints=" + cluster.endpoints());
        deployer.succeeds("apply", bundle.file(1, "", "engine: bad, trial: 1s"));
        for (int i = 0; i < 50; i++) {
            written.add("load/" + i);
            Cluster.put(cluster.member(i % 3), "load/" + i, "v");
        }
    }

    @AfterEach
    void stop() {
        Optional.ofNullable(cluster).ifPresent(Cluster::close);
    }

    @Test
    void aNewVersionIsExaminedBeforeItGetsTheStore() throws IOException {
        deployTheEngine(Server::alwaysEmbedded);
        assertThat(deployer.fails("apply", bundle.file(2, "engine examination loses", "engine: bad, trial: 1s")))
                .contains("failed its examination", "rolled back");
        deployer.awaitConverged();
        assertHolds("bad");
        deployer.succeeds("apply", bundle.file(3, "", "engine: bad, trial: 1s"));
        assertHolds("bad");
    }

    @Test
    void theStepThatTheFatalErrorNamesBringsTheClusterBack() throws IOException {
        deployTheEngine(member -> {});
        Files.createFile(bundle.armed().resolveSibling("engine fails"));
        Await.until("the loss of the quorum", () -> {
            List<Server> alive =
                    cluster.members().stream().filter(Server::isAlive).toList();
            String key = "load/" + written.size();
            if (alive.size() > 1 && alive.get(0).etcdctl("put", key, "v").status() == 0) {
                written.add(key);
            }
            return alive.size() <= 1;
        });
        assertThat(cluster.members())
                .filteredOn(Server::hasExited)
                .allSatisfy(member -> assertThat(member.log()).contains(STEP));
        cluster.members().forEach(Server::kill);
        assertThat(cluster.member(0).launch().awaitExit()).isOne();
        assertThat(cluster.member(0).log()).contains(STEP);
        for (Server member : cluster.members()) {
            member.alwaysEmbedded();
            Files.move(
                    member.data().resolve("member/snap/backend"), member.data().resolve("backend.failed"));
        }
        cluster.start().members().forEach(Server::awaitReady);
        assertHolds("xodus");
        assertThat(deployer.fails("status", "--check")).contains("switch the engine to bad");
        deployer.succeeds("rollback");
        deployer.awaitConverged();
        assertHolds("xodus");
    }

    private void assertHolds(String engine) throws IOException {
        cluster.awaitServing();
        for (Server member : cluster.members()) {
            assertThat(member.quoin("backend", "list")).containsPattern(engine + " +yes");
            assertThat(member.print("get", "--prefix", "load/").lines()).containsAll(written);
        }
    }
}
