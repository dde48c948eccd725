package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quoin deploy} on small and mixed clusters. {@code DeployTortureTest} has three members under load. */
@Tag("long")
final class DeployTest {
    private static final String KEY = "_quoin/deploy/deployment";

    @TempDir
    Path directory;

    private Deployer deployer;
    private Path rule;
    private String file;

    @BeforeEach
    void writeFiles() throws IOException {
        deployer = new Deployer(directory.resolve("operator"));
        rule = deployer.rule(1, "none");
        file = deployer.file("", rule);
    }

    private Server alone(String data) {
        Server member = deployer.trustedBy(Members.embedded(directory.resolve(data)));
        deployer.use("--endpoints=" + member.endpoint());
        return member;
    }

    private static void requireFiltered(Server member) {
        try (Client client = new Client(member)) {
            assertThatThrownBy(() -> client.put("forbidden/a", "v")).hasMessageContaining(GuardBundle.REFUSAL);
            client.put("allowed", "v");
        }
    }

    @Test
    void refusesWhatIsWrongRepairsDifferencesAndRotatesKeys() throws IOException {
        try (Server member = alone("data").startReady();
                Client client = new Client(member)) {
            Deployer other = new Deployer(directory.resolve("other"));
            assertThat(deployer.fails("apply", file, other.signingKey())).contains("not signed by a key");
            assertThat(deployer.fails("apply", deployer.text("cluster: staging")))
                    .contains("is for the cluster staging");
            assertThat(deployer.fails("apply", deployer.file("nosuch", rule))).contains("no storage engine nosuch");
            assertThat(deployer.fails("apply", deployer.file(""))).contains("is not among the member's bundles");
            assertThat(deployer.fails("apply", deployer.file("", rule, ThirdParty.engine(directory, "1.0.0"))))
                    .contains("com.example.codec");
            assertThat(deployer.fails("apply", deployer.text("configurations: {a: {b: {env: UNSET_SECRET}}}")))
                    .contains("UNSET_SECRET");
            assertThat(deployer.fails("rollback")).contains("no deployment");
            assertThat(deployer.succeeds("apply", file, "--dry-run")).contains("install com.example.rule 1.0.0");
            assertThat(client.revision()).isEqualTo(1);

            deployer.succeeds("apply", file);
            requireFiltered(member);
            assertThat(deployer.succeeds("apply", file)).contains("Nothing to change");
            String first = member.print("get", KEY, "--print-value-only").strip();

            member.quoin("bundle", "stop", Deployer.RULE);
            assertThat(deployer.fails("status", "--check")).contains("changed locally", "start com.example.rule");
            deployer.succeeds("apply", file);
            String second = member.print("get", KEY, "--print-value-only");
            client.put(KEY, first);
            member.await(
                    "the key to be restored",
                    () -> member.print("get", KEY, "--print-value-only").equals(second));
            member.print("del", "--prefix", "_quoin/");
            member.restart();
            requireFiltered(member);
            deployer.awaitConverged();

            Files.copy(other.publicKey(), deployer.publicKey(), StandardCopyOption.REPLACE_EXISTING);
            assertThat(deployer.fails("apply", deployer.text("bundles: []"))).contains("not signed by a key");
            deployer.use(other.signingKey());
            deployer.succeeds("apply", deployer.text("bundles: []"));
            client.put("forbidden/a", "v");
            deployer.succeeds("rollback");
            requireFiltered(member);

            member.post(
                    "/v3/maintenance/alarm",
                    "{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\",\"memberID\":\""
                            + Long.toUnsignedString(client.status().getHeader().getMemberId()) + "\"}");
            assertThat(deployer.fails("rollback")).contains("NOSPACE");
        }
    }

    @Test
    void aMemberThatCannotRollBackDoesNotUndoTheRollback() throws IOException {
        try (Cluster cluster = deployer.startThreeWithOneProcess(directory)) {
            deployer.use("--endpoints=" + cluster.member(1).endpoint());
            deployer.succeeds("apply", file);
            deployer.succeeds("apply", deployer.text("trial: 0s"));
            Server lacking = cluster.member(0);
            Path etcd = Distribution.program("etcd");
            lacking.command(List.of("env", "-u", "MEMBER", etcd.toString())).restart();
            deployer.awaitConverged();

            assertThat(deployer.fails("rollback")).contains("deployment 3 is in force", "MEMBER");
            requireFiltered(cluster.member(1));
            requireFiltered(cluster.member(2));
            lacking.alwaysEmbedded().restart();
            deployer.awaitConverged();
            requireFiltered(lacking);
        }
    }

    @Test
    void rollsBackAFilterThatWaitsForItsConfiguration() throws IOException {
        try (Server member = alone("data").startReady()) {
            String waiting = "waits for the configuration";
            assertThat(deployer.fails("apply", deployer.text("bundles: " + rule)))
                    .contains("com.example.rule", waiting, "It was rolled back.");
            member.print("put", "allowed", "v");
            assertThat(deployer.succeeds("apply", file)).doesNotContain(waiting);
            requireFiltered(member);
        }
    }

    @Test
    void updatesTheBundlesThatCarryOutTheRolloutAndBringsAnEngine() throws IOException {
        try (Server member = alone("data").startReady()) {
            deployer.succeeds("apply", file);
            Path broken = Repacked.without(".*/DeployComponent.class", "deploy", "8.0.0", directory);
            assertThat(deployer.fails("apply", deployer.file("", rule, broken)))
                    .contains("DeployComponent", "It was rolled back.");

            List<Path> jars = new ArrayList<>(List.of(
                    deployer.rule(2, "none"),
                    ThirdParty.engine(directory, "1.0.0"),
                    ThirdParty.codec(directory, "1.0.0")));
            for (String bundle : List.of("api", "deploy", "operations", "endpoint")) {
                jars.add(Repacked.version(bundle, "9.0.0", directory));
            }
            deployer.succeeds("apply", deployer.file("text", jars.toArray(Path[]::new)));
            assertThat(member.quoin("bundles").lines().filter(line -> line.contains("9.0.0")))
                    .hasSize(4);
            requireFiltered(member);
            assertThat(deployer.fails("apply", deployer.file("", rule), "--dry-run"))
                    .contains("com.example.engine provides the storage engine text");
            assertThat(deployer.succeeds("apply", deployer.file("xodus", rule), "--dry-run"))
                    .contains("uninstall com.example.engine");

            deployer.succeeds("rollback");
            assertThat(member.quoin("bundles")).doesNotContain("9.0.0", "com.example.engine");
            assertThat(deployer.succeeds("status", "--check")).contains("xodus", "com.example.rule 1.0.0");
            requireFiltered(member);
        }
    }

    @Test
    void aJarThatIsLargerThanTheHeapReachesBothMembers() throws IOException {
        Path large = TestJar.copyOf(ThirdParty.codec(directory, "1.0.0"))
                .padding(260)
                .write(directory.resolve("large.jar"));
        try (Cluster cluster = Cluster.of(
                        directory,
                        List.of(Server.Kind.QUOIN, Server.Kind.QUOIN),
                        member -> deployer.trustedBy(member).variable("QUOIN_HEAP", "200m"))
                .start()) {
            deployer.use("--endpoints=" + cluster.member(0).endpoint());
            assertThat(deployer.succeeds("apply", deployer.file("", rule, large)))
                    .contains("runs on 2 of 2 members");
            cluster.members().forEach(DeployTest::requireFiltered);
        }
    }

    @Test
    void aLearnerBesideEtcdConvergesAndARestoredMemberWaitsForItsJars() throws IOException {
        SystemEtcd.assumeInstalled();
        Path snapshot = directory.resolve("snapshot.db");
        try (Cluster cluster = Cluster.of(directory, List.of(Server.Kind.ETCD, Server.Kind.QUOIN), member -> {
                    member.at(Release.INSTALLED).flags("--strict-reconfig-check=false");
                    if (member.kind() == Server.Kind.QUOIN) {
                        deployer.trustedBy(member).alwaysEmbedded();
                    }
                })
                .start()) {
            deployer.use("--endpoints=" + cluster.endpoints());
            assertThat(deployer.fails("apply", file)).contains("m1 does not follow deployments", "--allow-partial");
            assertThat(deployer.succeeds("apply", file, "--allow-partial")).contains("runs on 1 of 2 members");
            Server learner = cluster.announceLearner(Server.Kind.QUOIN, cluster.member(0));
            cluster.startAnnounced(learner);
            learner.awaitLine("this member runs deployment 1");
            cluster.promote(learner, cluster.member(0));
            cluster.awaitServing(learner);
            requireFiltered(learner);
            cluster.member(0).print("snapshot", "save", snapshot.toString());
        }
        try (Server member = alone("restored")) {
            restore(snapshot, member);
            member.launch("--deploy-optional").awaitReady();
            Cluster.put(member, "forbidden/a", "v");
            member.stop();

            member.launch().awaitAnswer("/readyz", "com.example.rule 1.0.0");
            assertThat(Http.succeeds(member.endpoint() + "/health")).isFalse();
            assertThat(member.etcdctl("put", "allowed", "v", "--command-timeout=1s")
                            .status())
                    .isNotZero();
            deployer.succeeds("apply", file);
            requireFiltered(member);
        }
    }

    @Test
    void aMemberThatIsRestoredWithAnotherKeyServesOnlyWithANewDeployment() throws IOException {
        Path snapshot = directory.resolve("snapshot.db");
        saveAndChangeTheKey(file, snapshot);
        try (Server member = alone("restored")) {
            restore(snapshot, member);
            member.launch().awaitAnswer("/readyz", "requires the filters [com.example.rule]");

            assertThat(deployer.fails("apply", deployer.file("", deployer.rule(2, "m"))))
                    .contains("failed on");
            assertThat(member.etcdctl("put", "forbidden/a", "v", "--command-timeout=1s")
                            .status())
                    .isNotZero();

            deployer.succeeds("apply", deployer.file("", deployer.rule(3, "none")));
            requireFiltered(member);
        }
    }

    @Test
    void aMemberKeepsTheJarsOfADeploymentThatItCannotVerify() throws IOException {
        Path snapshot = directory.resolve("snapshot.db");
        Path plain = TestJar.bundle("com.example.plain").write(directory.resolve("plain.jar"));
        saveAndChangeTheKey(deployer.text("{bundles: [" + plain + "], trial: 0s}"), snapshot);
        try (Server member = alone("restored")) {
            restore(snapshot, member);
            Path jars = Files.createDirectories(member.data().resolve("quoin.deploy/jars"));
            Path jar = Files.copy(plain, jars.resolve("0".repeat(64) + ".jar"));
            member.launch();
            // A member finds this problem in the same step in which it deletes unused jars.
            member.awaitLine("is ignored: the deployment is not signed");
            assertThat(jar).exists();
        }
    }

    private void saveAndChangeTheKey(String deployed, Path snapshot) throws IOException {
        try (Server member = alone("first").startReady()) {
            deployer.succeeds("apply", deployed);
            member.print("snapshot", "save", snapshot.toString());
        }
        deployer = new Deployer(directory.resolve("another operator"));
    }

    private static void restore(Path snapshot, Server member) throws IOException {
        assertThat(Etcdutl.run(
                                "snapshot",
                                "restore",
                                snapshot.toString(),
                                "--data-dir=" + member.data(),
                                "--name=m",
                                "--initial-cluster=m=" + member.peerUrl(),
                                "--initial-advertise-peer-urls=" + member.peerUrl())
                        .status())
                .isZero();
    }
}
