package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.providers.CoreService;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Deploys every kind of bad plugin to one cluster of three under load. {@code -Drows=REGEX} chooses among the rows. */
@Tag("long")
final class DeployBadPluginsTest {
    private static final String ROOT = "--user=root:secret";
    private static final String PROVIDER = "com.example.provider";

    /**
     * One row for each way through the member's code. All kinds of plugins start and stop alike, but each kind has its own guard around
     * a request. A plugin that "hangs" returns when it is interrupted, and one that "blocks" does not. {@code WrongEngineTest} has
     * every wrong answer of an engine, and {@link ProvidersTest} more faults of a provider.
     */
    private static final List<String> ROWS = List.of(
            "lenient",
            "filter start throws",
            "authenticator start lacks",
            "endpoint start hangs",
            "filter stop throws",
            "authenticator stop hangs",
            "filter request throws",
            "filter request hangs",
            "authenticator request lacks",
            "authenticator request hangs",
            "endpoint request throws",
            "engine start throws",
            "engine request lacks",
            "engine examination keeps",
            "engine copy reorders",
            "engine copy forgets",
            "engine trial truncates",
            "engine update all",
            "engine update some",
            "engine update newest",
            "engine update users",
            "provider WAL activate throws",
            "provider RAFT start throws",
            "provider WAL open hangs",
            "provider WAL save hangs",
            "provider WAL loses",
            "provider WAL save exits",
            "filter start blocks",
            "filter stop blocks",
            "endpoint request hangs",
            "engine start hangs",
            "engine request hangs",
            "filter start exits",
            "authenticator stop exits",
            "endpoint request exits",
            "engine request exits",
            "filter request exhausts");

    @TempDir
    Path directory;

    private Deployer deployer;
    private BadBundle bundle;
    private Cluster cluster;
    private PluginLoad load;
    private Wrappers wrappers;
    private String engine = "xodus";

    @BeforeEach
    void start() throws IOException {
        deployer = new Deployer(directory.resolve("operator"));
        bundle = new BadBundle(directory, deployer);
        cluster = Members.startThree(
                directory,
                member -> deployer.trustedBy(member)
                        .flags("--bcrypt-cost=4", "--heartbeat-interval=300", "--election-timeout=3000"));
        for (String command : List.of(
                "user add root:secret",
                "user add alice:secret",
                "role add all",
                "role grant-permission all readwrite a z",
                "user grant-role alice all",
                "auth enable")) {
            cluster.member(0).print(command.split(" ", -1));
        }
        deployer.use(ROOT);
        deployer.use("--endpoints=" + cluster.endpoints());
        deployer.succeeds("apply", bundle.file(1, "", "trial: 0s"));
        load = new PluginLoad(cluster.members());
        load.takeFailures();
    }

    @AfterEach
    void stop() {
        Optional.ofNullable(load).ifPresent(PluginLoad::close);
        Optional.ofNullable(cluster).ifPresent(Cluster::close);
    }

    @TestFactory
    Stream<DynamicTest> aBadPluginCostsOneMember() {
        return Stream.concat(
                        ROWS.stream().map(row -> DynamicTest.dynamicTest(row, () -> deploy(row))),
                        Stream.of(
                                DynamicTest.dynamicTest("healthy", this::changeWithoutAFailedRequest),
                                DynamicTest.dynamicTest("provider healthy", this::deployAndRollBackAWrapper),
                                DynamicTest.dynamicTest("rollback", this::rollBackWithOneMemberDown)))
                .filter(row -> row.getDisplayName().matches(System.getProperty("rows", ".*")));
    }

    private void deploy(String row) throws IOException {

        boolean update = row.startsWith("engine update");
        switchTo(update ? "bad" : "xodus");
        CompletableFuture<String> apply = startApply(row);
        Await.until(
                "the end of the command or of a member",
                () -> apply.isDone() || !cluster.members().stream().allMatch(Server::isAlive));
        if (row.matches(".*(exits|exhausts)")) {
            restartDeadMember(row);
        }
        String output = apply.join();
        String error = output.substring(Math.max(0, output.lastIndexOf("failed on m")));
        Server victim = cluster.members().stream()
                .filter(member -> error.contains("failed on " + member.name()))
                .findFirst()
                .orElseThrow();
        boolean needsRestart = row.matches(".* blocks|(engine start|engine request|endpoint request) hangs");
        if (needsRestart) {
            victim.restart();
        }
        deployer.awaitConverged();
        Map<Server, List<String>> failures = load.takeFailures();
        failures.remove(victim);

        assertThat(failures).as("the failures of the other members").isEmpty();
        assertThat(error).containsPattern(cause(row)).contains(needsRestart ? "restart" : "It was rolled back");
        assertThat(victim.quoin("bundles")).containsPattern("com.example.bad +1.0.0");
        assertThat(victim.print("get", "--prefix", "forbidden/", ROOT)).isEmpty();
        if (update) {
            assertThat(victim.log()).doesNotContain("rebuilding the backend");
        } else if (row.startsWith("provider")) {
            assertThat(victim.quoin("status")).doesNotContain(PROVIDER);
        }
        if (row.matches(".* (loses|truncates)")) {
            // The member's caches could hide the loss.
            victim.restart();
        }
        assertNothingLost(victim);
    }

    /** The jar is packed anew, so each member that uses its engine restarts. */
    private void switchTo(String next) throws IOException {
        if (!engine.equals(next)) {
            deployer.succeeds("apply", bundle.file(1, "", "engine: " + next + ", trial: 0s"));
            engine = next;
            load.takeFailures();
        }
    }

    private void assertNothingLost(Server victim) throws IOException {
        assertThat(victim.quoin("backend", "list")).containsPattern(engine + " +yes");
        String revision = "--rev=" + revision();
        Set<String> hashes = new HashSet<>();
        for (Server member : cluster.members()) {
            member.print("get", "allowed", ROOT);
            hashes.add(member.print("endpoint", "hashkv", revision, ROOT).split(", ", -1)[1]);
        }
        assertThat(hashes).hasSize(1);
        load.takeFailures();
    }

    private String revision() throws IOException {
        return cluster.member(0)
                .print("get", "allowed", "-w=json", ROOT)
                .replaceFirst("(?s).*\"revision\":(\\d+).*", "$1");
    }

    private CompletableFuture<String> startApply(String row) throws IOException {
        if (row.startsWith("provider")) {
            String[] words = row.split(" ", 3);
            String file = withProvider(CoreService.valueOf(words[1]), words[2]);
            return CompletableFuture.supplyAsync(() -> deployer.fails("apply", file));
        }
        boolean atStop = row.contains("stop");
        if (atStop) {
            Files.writeString(bundle.armed(), row);
        }
        String fields = row.equals("lenient")
                ? "samples: {put: forbidden/a, expect: refuse}"
                : row.startsWith("engine") ? "engine: bad, trial: 3s" : "trial: 1m";
        String file = bundle.file(2, atStop ? "" : row, "step-timeout: 5s, " + fields);
        return CompletableFuture.supplyAsync(() -> deployer.fails("apply", file));
    }

    /** Writes a file that adds a wrapper to the deployment in force. */
    private String withProvider(CoreService service, String fault) throws IOException {
        if (wrappers == null) {
            wrappers = new Wrappers(directory);
        }
        String plain = Files.readString(Path.of(bundle.file(1, "", "step-timeout: 15s, trial: 1s")));
        return deployer.text(plain.replaceFirst(
                "bundles: ('[^']*')", "bundles: [$1, '" + wrappers.jar(PROVIDER, service, fault) + "']"));
    }

    private void deployAndRollBackAWrapper() throws IOException {
        deployer.succeeds("apply", withProvider(CoreService.WAL, ""));
        for (Server member : cluster.members()) {
            assertThat(member.quoin("status")).contains("WAL: " + PROVIDER);
            assertThat(member.data().resolve("member/snap/" + PROVIDER + ".required"))
                    .exists();
        }
        deployer.succeeds("rollback");
        for (Server member : cluster.members()) {
            assertThat(member.quoin("status")).doesNotContain(PROVIDER);
        }
        cluster.member(0).restart();
        assertNothingLost(cluster.member(0));
    }

    /** Does what a service manager does. */
    private void restartDeadMember(String row) throws IOException {
        Await.until("the end of a member", () -> !cluster.members().stream().allMatch(Server::isAlive));
        Server dead = cluster.members().stream()
                .filter(member -> !member.isAlive())
                .findFirst()
                .orElseThrow();
        int status = dead.awaitExit();
        String log = dead.log();
        dead.startReady();
        assertThat(status).isNotZero();
        assertThat(log).contains(row.endsWith("exits") ? "a bundle called System.exit" : "OutOfMemoryError");
    }

    private static String cause(String row) {
        if (row.matches("provider .* loses")) {
            return "is not found whole";
        } else if (row.matches("provider .* throws")) {
            return "the provider fails";
        }
        return switch (row.substring(row.lastIndexOf(' ') + 1)) {
            case "lenient" -> "must be refused, but passed";
            case "throws" -> "IllegalStateException";
            case "keeps", "reorders", "truncates", "forgets" ->
                row.contains("examination") ? "failed its examination" : "the copy differs from the store";
            case "all", "some", "newest", "users" -> "cannot read what the previous one has stored";
            case "lacks" -> "com.example.codec.Hex";
            // A blocked event loop may be the one that answers the other members.
            case "hangs", "blocks" ->
                row.startsWith("endpoint request")
                        ? "does not return|stopped answering in its turn"
                        : "did not (return from|answer in time)";
            // A request may meet its time limit before the process has ended.
            default ->
                "(its process exited while it was applying the deployment|it stopped answering in its turn)"
                        + (row.matches("filter request .*") ? "|did not answer in time" : "");
        };
    }

    private void changeWithoutAFailedRequest() throws IOException {
        deployer.succeeds("apply", bundle.file(2, "", "trial: 1s"));
        deployer.succeeds("rollback");
        assertThat(load.takeFailures()).isEmpty();
    }

    private void rollBackWithOneMemberDown() throws IOException {
        deployer.succeeds("apply", bundle.file(2, "filter request lacks", "trial: 0s"));
        cluster.member(0).awaitAnswer("/metrics", "\nquoin_filter_failing 1");
        assertThat(deployer.fails("status", "--check")).contains("failed on a request", "NoClassDefFoundError");
        cluster.member(2).stop();

        assertThat(deployer.succeeds("rollback")).contains("runs on 2 of 3 members");
        cluster.member(0).print("put", "allowed", "v", ROOT);
        cluster.member(2).startReady();
        deployer.awaitConverged();
        load.takeFailures();
        assertThat(cluster.member(0).print("get", "--prefix", "forbidden/", ROOT))
                .isEmpty();
    }
}
