package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.exam.QuoinContainer;
import dev.quoin.exam.QuoinOption;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Shell;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.TcpRelay;
import dev.quoin.itests.support.Tools;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** The features {@code singleton} and {@code cluster-config} in frameworks that reach etcd by a configured client. */
@SuppressWarnings("try") // a framework is observed through the journal, not through its variable
final class ClusterApplicationTest {
    private static final String SINGLETON = "dev.quoin.singleton";
    private static final String CONFIG = "dev.quoin.config";
    private static final String REMOTE = "(quoin.role=remote)";
    private static final String KEY = "/quoin/config/app";
    private static final String UP = "up \\d+";

    @TempDir
    Path directory;

    private ApplicationBundle application;
    private Server etcd;

    @BeforeEach
    void start() throws IOException {
        SystemEtcd.assumeInstalled();
        application = new ApplicationBundle(directory);
        etcd = SystemEtcd.start(
                directory.resolve("etcd"), "--heartbeat-interval=10", "--election-timeout=100", "--bcrypt-cost=4");
    }

    @AfterEach
    void stop() {
        etcd.close();
    }

    private static QuoinOption framework(String endpoint, Path bundle, String... features) {
        return QuoinOption.quoin()
                .distribution(Features.HOME)
                .features(features)
                .bundles(bundle)
                .setting("dev.quoin.client", "endpoints", endpoint);
    }

    private QuoinContainer candidate(String node, String endpoint) throws IOException {
        return framework(endpoint, application.singleton(node), "singleton")
                .setting(SINGLETON, "groups", "jobs")
                // A .cfg keeps a space at the end of a line.
                .setting(SINGLETON, "prefix", "/quoin/singleton/ ")
                .setting(SINGLETON, "ttl", "5")
                .setting(SINGLETON, "client.target", REMOTE)
                .start();
    }

    private QuoinOption follower(String node, String endpoint, String... features) throws IOException {
        return framework(endpoint, application.configured(node), "cluster-config")
                .features(features)
                .setting(
                        CONFIG, "state-file", directory.resolve(node + ".state").toString())
                .setting(CONFIG, "client.target", REMOTE);
    }

    private List<String> candidates() throws IOException {
        return etcd.print("get", "--prefix", "--keys-only", "--sort-by=CREATE", "/quoin/singleton/jobs/")
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }

    @Test
    void aSingletonStepsDownBeforeAnotherLeads() throws Exception {
        try (TcpRelay relay = new TcpRelay(etcd.clientPort());
                QuoinContainer unusedA = candidate("a", relay.url())) {
            application.await("a", UP);
            try (QuoinContainer b = candidate("b", etcd.endpoint())) {
                Await.until("two candidates", () -> candidates().size() == 2);
                String own = " +" + ProcessHandle.current().pid() + "@.*\n";
                Await.until(
                        "their names",
                        () -> Tools.quoin("singleton", "list", "--endpoints=" + etcd.endpoint())
                                .text()
                                .matches("GROUP.*\njobs +leader" + own + "jobs +candidate" + own));
                relay.hang();
                application.await("b", UP);
                relay.restore();
                Await.until("a is a candidate again", () -> candidates().size() == 2);
                b.configure(SINGLETON, Map.of("groups", "other", "client.target", REMOTE));
                application.await("a", UP, "down", UP);
            }
            etcd.print("del", "--prefix", "/quoin/singleton/jobs/");
            application.await("a", UP, "down", UP, "down", UP);
        }
        List<String> journal = application.journal();
        assertThat(journal.stream().map(line -> line.replaceAll(" \\d+", "")))
                .containsExactly("a up", "a down", "b up", "b down", "a up", "a down", "a up", "a down");
        assertThat(journal.stream()
                        .filter(line -> line.contains("up"))
                        .map(line -> Long.valueOf(line.substring("a up ".length())))
                        .toList())
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(candidates()).isEmpty();
        Await.until(
                "no thread is left",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().matches("quoin-singleton|etcd-client-mirror")));
    }

    @Test
    @Tag("long")
    void aLeaderOutlastsEachMemberHangingAfterTheOthersWereDown() throws Exception {
        try (TcpRelay x = new TcpRelay(etcd.clientPort());
                TcpRelay y = new TcpRelay(etcd.clientPort());
                QuoinContainer unusedA = framework(x.url() + "," + y.url(), application.singleton("a"), "singleton")
                        .setting(SINGLETON, "groups", "jobs")
                        .setting(SINGLETON, "client.target", REMOTE)
                        .start()) {
            application.await("a", UP);
            for (List<TcpRelay> order : List.of(List.of(x, y), List.of(y, x))) {
                order.get(1).cut();
                order.get(1).restore();
                order.get(0).hang();
                // A whole TTL, to see that nothing happens.
                Thread.sleep(10_000);
                order.get(0).restore();
            }
            assertThat(application.journal()).hasSize(1);
        }
    }

    @Test
    void configurationsReachBothFrameworksAndOutlastAnOutage() throws Exception {
        etcd.print("put", KEY, "{\"value\": 1}");
        try (TcpRelay relay = new TcpRelay(etcd.clientPort());
                QuoinContainer unusedA = follower("a", etcd.endpoint()).start()) {
            application.await("a", "up 1");
            try (QuoinContainer unusedB = follower("b", relay.url()).start()) {
                application.await("b", "up 1");
                relay.cut();
                etcd.print("put", KEY, "{\"value\": 2}");
                application.await("a", "up 1", "down", "up 2");
            }
            try (QuoinContainer unusedB = follower("b", relay.url()).start()) {
                application.await("b", "up 1", "down", "up 1");
                relay.restore();
                application.await("b", "up 1", "down", "up 1", "down", "up 2");
            }
            etcd.print("put", KEY, "{\"value:Integer\": \"invalid\"}");
            Await.until(
                    "the refusal",
                    () -> Tools.quoin("config", "status", "--endpoints=" + etcd.endpoint())
                            .text()
                            .matches("(?s).*\napp +\\d+ +\\S+ +\\d+ +refused: the property \"value:Integer\".*"));
            assertThatThrownBy(() -> rollBack(1)).hasMessageContaining(": no such key at that revision");
            rollBack(2);
            application.await("a", "up 1", "down", "up 2", "down", "up 1");
            etcd.print("del", KEY);
            application.await("a", ".*up 1", "down");
            etcd.print("put", KEY + "~x", "{\"value\": 3}");
            application.await("a", ".*up 1", "down", "up 3");
            etcd.print("del", KEY + "~x");
            application.await("a", ".*up 3", "down");
        }
    }

    /** Runs the commands of the manual. */
    private void rollBack(long revision) throws Exception {
        String commands = Files.readString(Path.of(System.getProperty("quoin.docs"), "cluster-applications.md"))
                .lines()
                .dropWhile(line -> !line.startsWith("    key="))
                .takeWhile(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"))
                .replace("com.example.web", "app")
                .replace("--rev=41", "--rev=" + revision);
        new Shell(directory).run("ETCDCTL_ENDPOINTS=" + etcd.endpoint() + "\n" + commands);
    }

    @Test
    void logsInAndKeepsALocalConfigurationUnlessForced() throws Exception {
        etcd.print("put", KEY, "{\"value\": 1}");
        etcd.print("put", KEY + "z", "{}");
        etcd.print("user", "add", "root:secret");
        etcd.print("user", "grant-role", "root", "root");
        etcd.print("auth", "enable");
        try (QuoinContainer a = follower("a", etcd.endpoint())
                .setting("app", "value", "local")
                .setting("dev.quoin.client", "user", "root")
                .setting("dev.quoin.client", "password", "secret")
                .start()) {
            Await.until("the first listing", () -> Files.exists(directory.resolve("a.state")));
            etcd.print("--user=root:secret", "put", KEY, "{\"value\": 2, \":configurator:policy\": \"force\"}");
            application.await("a", "up local", "down", "up 2");
            BundleContext context = a.bundleContext();
            delete(context, "app");
            // The component restarts only if Declarative Services looks before the configuration is back.
            Await.until("the configuration is back", () -> exists(context, "(&(service.pid=app)(value=2))"));
            assertThat(context.getAllServiceReferences("dev.quoin.client.Client", REMOTE))
                    .hasSize(1);
            assertThat(context.getAllServiceReferences(null, "(password=*)")).isNull();
        }
    }

    /** By reflection, because Config Admin's classes are those of the framework. */
    private static void delete(BundleContext context, String pid) throws Exception {
        String name = "org.osgi.service.cm.ConfigurationAdmin";
        ServiceReference<?> admin = context.getAllServiceReferences(name, null)[0];
        Method get = admin.getBundle().loadClass(name).getMethod("getConfiguration", String.class, String.class);
        get.getReturnType().getMethod("delete").invoke(get.invoke(context.getService(admin), pid, "?"));
    }

    private static boolean exists(BundleContext context, String filter) throws Exception {
        String name = "org.osgi.service.cm.ConfigurationAdmin";
        ServiceReference<?> admin = context.getAllServiceReferences(name, null)[0];
        Method list = admin.getBundle().loadClass(name).getMethod("listConfigurations", String.class);
        return list.invoke(context.getService(admin), filter) != null;
    }

    /** {@code bin/etcd} with a directory of {@code .cfg} files, and a bundle in its data directory. */
    private Server member(Path bundle, String feature, Map<String, String> files) throws IOException {
        Path etc = Files.createDirectories(directory.resolve("etc"));
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.writeString(etc.resolve(file.getKey() + ".cfg"), file.getValue());
        }
        Server member = Server.of(Server.Kind.QUOIN, directory.resolve("member"))
                .variable("QUOIN_FEATURES", "quoin," + feature)
                .variable("QUOIN_CONFIG_DIR", etc.toString())
                .start();
        try {
            member.quoin("bundle", "install", bundle.toString());
            return member;
        } catch (IOException e) {
            member.close();
            throw e;
        }
    }

    @Test
    @Tag("long")
    void aKilledMemberThatLedOnAnotherClusterIsReplaced() throws Exception {
        Map<String, String> files = Map.of(
                "dev.quoin.client~east",
                "\uFEFFname = east \r\nendpoints = " + etcd.endpoint() + " \r\n",
                SINGLETON,
                "groups = jobs, no/slash\nttl = 5\nclient.target = (quoin.client.name=east)");
        try (Server a = member(application.singleton("a"), "singleton", files)) {
            application.await("a", UP);
            try (QuoinContainer unusedB = candidate("b", etcd.endpoint())) {
                Await.until("two candidates", () -> candidates().size() == 2);
                assertThat(a.log()).contains("no/slash");
                assertThat(a.print("get", "--prefix", "/quoin/")).isEmpty();
                assertThat(application.journal()).hasSize(1);
                a.kill();
                application.await("b", UP);
            }
        }
    }

    @Test
    @Tag("long")
    void aSingletonFollowsTheMemberOfItsFramework() throws Exception {
        try (Server a = member(application.singleton("a"), "singleton", Map.of(SINGLETON, "groups = jobs\nttl = 5"))) {
            application.await("a", UP);
            a.quoin("bundle", "stop", "server");
            application.await("a", UP, "down");
            a.quoin("bundle", "start", "server");
            application.await("a", UP, "down", UP);
        }
    }

    @Test
    @Tag("long")
    void aCandidateNamesARefusalThatFollowsAnOutage() throws Exception {
        etcd.print("user", "add", "root:secret");
        etcd.print("user", "grant-role", "root", "root");
        etcd.print("auth", "enable");
        try (TcpRelay relay = new TcpRelay(etcd.clientPort())) {
            relay.cut();
            Map<String, String> files = Map.of(
                    "dev.quoin.client",
                    "user = root\npassword = hunter2\nendpoints = " + relay.url(),
                    SINGLETON,
                    "groups = jobs\nclient.target = " + REMOTE);
            try (Server a = member(application.singleton("a"), "singleton", files)) {
                a.awaitLine("cannot reach the singleton group");
                relay.restore();
                a.awaitLine("invalid user ID or password");
                assertThat(a.log()).doesNotContain("hunter2");
            }
        }
    }

    @Test
    @Tag("long")
    void aMemberThatRestartsWithoutAQuorumHasItsLastGoodConfiguration() throws Exception {
        try (Server a = member(application.configured("a"), "cluster-config", Map.of(CONFIG, ""))) {
            a.print("put", KEY, "{\"value\": 1}");
            application.await("a", "up 1");
            a.print("put", KEY, "{\"value:Integer\": \"hunter2\"}");
            a.print("put", "/quoin/config/dev.quoin.log", "{}");
            a.awaitLine("it matches dev.quoin.* in the setting denied-pids");
            assertThat(a.lines(Pattern.compile("(refused.*keeping the last good one.*)")))
                    .singleElement()
                    .asString()
                    .contains(KEY, "value:Integer");
            assertThat(a.log()).doesNotContain("hunter2");
            a.print("member", "add", "absent", "--peer-urls=http://127.0.0.1:" + Ports.free());
            a.kill();
            a.launch();
            application.await("a", "up 1", "up 1");
        }
    }
}
