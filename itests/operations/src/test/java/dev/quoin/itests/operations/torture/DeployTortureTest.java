package dev.quoin.itests.operations.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.operations.Deployer;
import dev.quoin.itests.operations.Members;
import dev.quoin.itests.operations.Repacked;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Seeds;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rolls deployments out to three members under the torture test's clients.
 *
 * <p>A filter is deployed and updated, {@code server} is updated, and the engine is switched. A version that fails on
 * the second member is rolled back, the command and the leader are killed midway, and a member is replaced. Once the
 * first {@code apply} has returned, no member may store a forbidden write.
 */
@Tag("long")
final class DeployTortureTest {
    @TempDir
    Path directory;

    private final Findings findings = new Findings();
    private final List<Node> nodes = new ArrayList<>();
    private final Map<Node, Session> sessions = new HashMap<>();
    private Deployer deployer;

    @Test
    void clientsSeeNothingWrongDuringRollouts() throws IOException {
        long seed = Seeds.one();
        deployer = new Deployer(directory.resolve("operator"));
        try (Cluster cluster = Members.startThree(
                        directory,
                        Duration.ofMillis(4),
                        member -> deployer.trustedBy(member)
                                .flags("--enable-v2", "--bcrypt-cost=4", "--strict-reconfig-check=false"));
                Connections connections = new Connections()) {
            for (Server member : cluster.members()) {
                Node node = new Node(member.name(), member);
                nodes.add(node);
                sessions.put(node, connections.session(node, "root"));
            }
            Administrator administrator = new Administrator(connections, nodes.get(0));
            administrator.addUsers();
            administrator.enableAuth();
            deployer.use("--endpoints=" + cluster.endpoints());
            deployer.use("--user=root:" + Session.PASSWORD);
            try (Workload workload = new Workload(nodes, connections, administrator, findings)) {
                workload.startStoreClients(seed);
                workload.awaitProgress();
                String first = deployer.file("", deployer.rule(1, "none"));
                assertThat(deployer.fails("apply", first, "--user=reader:" + Session.PASSWORD))
                        .contains("permission denied");
                deployer.succeeds("apply", first);
                nodes.forEach(
                        node -> workload.start(ForbiddenWriter.againstGuard(connections.session(node, "root"), node)));
                workload.awaitProgress();

                rollOut(workload);
                replace(nodes.get(2), cluster, administrator);
                workload.awaitProgress();
                requireOnAll("2.0.0", "9.0.2");
                workload.finish();
                assertThat(administrator.keys(Plugins.FORBIDDEN)).isEmpty();
                Journal.show("successes: " + workload.successes());
            }
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(findings.describe(e) + "\nseed " + seed + "; the logs are in target/cluster", e);
        }
    }

    private void rollOut(Workload workload) throws IOException {
        Path rule = deployer.rule(2, "none");
        Path server = Repacked.version("server", "9.0.1", directory);
        for (String file : List.of(deployer.file("", rule), deployer.file("mvstore", rule, server))) {
            deployer.succeeds("apply", file);
            workload.awaitProgress();
        }
        requireOnAll("2.0.0", "9.0.1");

        Node second = inOrder().get(1);
        assertThat(deployer.fails("apply", deployer.file("mvstore", deployer.rule(3, second.toString()), server)))
                .contains("failed on " + second, "It was rolled back.");
        workload.awaitProgress();
        requireOnAll("2.0.0", "9.0.1");

        Node leader = inOrder().get(2);
        try (Program command =
                deployer.startApply(deployer.file("mvstore", rule, Repacked.version("server", "9.0.2", directory)))) {
            command.awaitLine("changing");
            command.kill();
        }
        leader.end(true);
        assertThat(deployer.fails("apply", deployer.file("memory", rule))).contains("is in progress");
        leader.launch(true, directory);
        deployer.awaitConverged();
        workload.awaitProgress();
        requireOnAll("2.0.0", "9.0.2");
    }

    /** Replaces a member by an empty one on the same ports, so that its clients meet the new one from its first moment. */
    private void replace(Node node, Cluster cluster, Administrator administrator) throws IOException {
        long id = Administrator.status(sessions.get(node)).getHeader().getMemberId();
        node.end(true);
        node.member().wipe();
        administrator.replaceMember(id, node.member().peerUrl());
        cluster.startAnnounced(node.member());
        deployer.awaitConverged();
    }

    /** Returns the members in the order of a rollout. */
    private List<Node> inOrder() {
        Map<String, Node> order = new TreeMap<>();
        sessions.forEach((node, session) -> {
            StatusResponse status = Administrator.status(session);
            long id = status.getHeader().getMemberId();
            order.put((id == status.getLeader() ? "leader " : "follower ") + Long.toHexString(id), node);
        });
        return List.copyOf(order.values());
    }

    /** Asks each member's admin socket, and not the command under test. */
    private void requireOnAll(String ruleVersion, String serverVersion) {
        for (Node node : nodes) {
            assertThat(node.list("bundles", "bundles", "--all"))
                    .map(bundle -> bundle.get("name").getAsString() + " "
                            + bundle.get("version").getAsString())
                    .contains(Deployer.RULE + " " + ruleVersion, "dev.quoin.server " + serverVersion);
            assertThat(node.list("backends", "backend", "list"))
                    .filteredOn(engine -> engine.get("active").getAsBoolean())
                    .map(engine -> engine.get("name").getAsString())
                    .containsExactly("mvstore");
        }
    }
}
