package dev.quoin.itests.operations;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each shipped command with marked secrets, also so that it fails, and looks for the mark in all that it leaves behind.
 *
 * <p>In a command, {@code PW} stands for root's password, {@code WRONG} for another secret, {@code HIDDEN} for one that is only ever
 * in a variable or a file, {@code HOST} for the member's address, and {@code CLOSED} for an address of this test that does not listen.
 */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MarkedSecretsTest {
    private static final Path HOME = Path.of(System.getProperty("quoin.home")).toAbsolutePath();
    private static final String MARK = "mark" + UUID.randomUUID().toString().substring(0, 8);
    private static final String PASSWORD = MARK + "-root";
    private static final String HIDDEN = MARK + "-hidden";

    private final String closed = "127.0.0.1:" + Ports.free();
    private final Set<String> leaks = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService observer = Executors.newSingleThreadScheduledExecutor();
    private Path directory;
    private Path written;
    private Server member;

    @BeforeAll
    void start(@TempDir Path shared) throws Exception {
        directory = shared;
        written = Files.createDirectory(directory.resolve("written"));
        var unused = observer.scheduleWithFixedDelay(() -> lookAtProcesses(HIDDEN), 0, 200, MILLISECONDS);
        member = Members.alone(written.resolve("data"), "--enable-v2", "--enable-console", "--log-level=debug")
                .flags("--bcrypt-cost=4", "--auth-audit-log=" + written.resolve("audit"))
                .flags("--deploy-public-keys=" + directory.resolve("deploy.pub"))
                .variable("HTTPS_PROXY", "http://ann:" + HIDDEN + "@" + closed)
                .variable("ETCD_ROOT_SECRET", HIDDEN)
                .variable("PLUGIN_SECRET", HIDDEN);
        succeeds("quoin deploy keygen");
        member.startReady();
        succeeds("etcdctl --endpoints=HOST --debug user add root:PW");
        succeeds("etcdctl --endpoints=HOST auth enable");
    }

    @AfterEach
    void nothingHasTheMark() throws IOException {
        look("the member's log", member.wholeLog());
        String login = "{\"name\": \"root\", \"password\": \"" + PASSWORD + "\"}";
        String token = Http.send("POST", member.endpoint() + "/v3/auth/authenticate", login)
                .body()
                .replaceFirst("(?s).*\"token\":\"([^\"]+)\".*", "$1");
        for (String page : List.of(
                "/debug/vars",
                "/metrics",
                "/readyz?verbose",
                "/quoin/cluster",
                "/v2/members",
                "/console/api/session")) {
            var answer = Http.send("GET", member.endpoint() + page, "", "Authorization", token);
            assertThat(answer.statusCode()).as(page).isEqualTo(200);
            look(page, answer.body());
        }
        assertThat(member.wholeLog()).doesNotContain(token);
        try (Stream<Path> files = Files.walk(written)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                look(file.toString(), Files.readString(file, ISO_8859_1));
            }
        }
        List<String> found = List.copyOf(leaks);
        leaks.clear();
        assertThat(found).isEmpty();
    }

    @AfterAll
    void stop() {
        observer.shutdownNow();
        member.close();
    }

    @Test
    void membersThatCannotStart() throws IOException {
        String etcd =
                "etcd --data-dir=written/other --advertise-client-urls=http://CLOSED --listen-client-urls=http://127.0.0.1:"
                        + Ports.free() + " --listen-peer-urls=http://127.0.0.1:" + Ports.free();
        runsUntil(
                "backoff", "ETCD_DISCOVERY_PROXY=http://ann:HIDDEN@CLOSED ETCD_DISCOVERY=http://CLOSED/HIDDEN " + etcd);
        runsUntil(
                "backoff",
                "ETCD_DISCOVERY_AUTH_TOKEN=HIDDEN ETCD_DISCOVERY_TOKEN=HIDDEN " + etcd
                        + " --discovery-endpoints=http://CLOSED");
        fails("ETCD_JOIN_PASSWORD=HIDDEN " + etcd + " --join=http://HOST --join-user=root");
        fails(etcd + " --discovery=ftp://ann:WRONG@CLOSED/WRONG");
        fails(etcd + " --initial-advertise-peer-urls=http://ann:WRONG@CLOSED/path");
        fails(etcd + " --join-pasword=WRONG");
        Files.writeString(directory.resolve("bad.yaml"), "join-password: \"" + HIDDEN + "\nname: [");
        fails("etcd --config-file=bad.yaml");
    }

    @Test
    void proxies() throws IOException {
        String port = "127.0.0.1:" + Ports.free();
        String proxy = "HTTPS_PROXY=http://ann:HIDDEN@CLOSED etcd ";
        try (Program grpc = launch(proxy + "grpc-proxy start --debug --endpoints=HOST --listen-addr=" + port)) {
            useThrough(port, grpc);
        }
        try (Program gateway = launch(proxy + "gateway start --endpoints=HOST --listen-addr=" + port)) {
            useThrough(port, gateway);
        }
        try (Program v2 = launch(proxy + "--proxy=on --log-level=debug --data-dir=written/proxy --initial-cluster=a="
                + member.peerUrl() + " --listen-client-urls=http://" + port)) {
            v2.await("the v2 proxy", () -> Http.succeeds("http://" + port + "/v2/members"));
            fails("ETCDCTL_API=2 etcdctl --no-sync --endpoints=http://" + port + " -u ann:WRONG get /absent");
            look("the v2 proxy's log", v2.log());
        }
    }

    private void useThrough(String address, Program proxy) throws IOException {
        proxy.await("the proxy", () -> Http.succeeds("http://" + address + "/health"));
        succeeds("etcdctl --endpoints=" + address + " --user=root:PW put k v");
        fails("etcdctl --endpoints=" + address + " --user=root:WRONG put k v");
        look("a proxy's log", proxy.log());
    }

    @Test
    void etcdctl() throws IOException {
        String root = "etcdctl --debug --endpoints=HOST --user=root:PW ";
        succeeds(root + "user add ann --new-user-password=WRONG");
        fails(root + "user add ann:WRONG");
        fails("ETCDCTL_USER=root:HIDDEN etcdctl --endpoints=HOST get k");
        fails("ETCDCTL_AUTH_JWT_TOKEN=HIDDEN etcdctl --debug --endpoints=HOST get k");
        fails("ETCDCTL_PASSWORD=HIDDEN etcdctl --endpoints=HOST --user=root --password=WRONG get k");
        fails("etcdctl --endpoints=HOST --user=root --pasword=WRONG get k");
        fails("ETCDCTL_COMMAND_TIMEOUT=1s etcdctl --debug --endpoints=http://ann:WRONG@CLOSED endpoint health");
        fails("etcdctl --debug --endpoints=ftp://ann:WRONG@CLOSED get k");
        fails(root + "make-mirror --dest-user=root:WRONG ftp://CLOSED");
    }

    @Test
    void etcdctlOfV2() throws IOException {
        String v2 =
                "ETCDCTL_API=2 etcdctl --debug --no-sync --timeout=60s --total-timeout=60s --endpoints=http://HOST ";
        succeeds(v2 + "user add root:PW");
        succeeds(v2 + "auth enable");
        succeeds(v2 + "-u root:PW set /k v");
        fails(v2 + "-u root:WRONG user add ann:WRONG");
        succeeds(v2 + "-u root:PW auth disable");
        fails("ETCDCTL_API=2 etcdctl --debug --endpoints=http://ann:WRONG@CLOSED get /k");
    }

    /** In a new installation, the first command leaves a process behind that makes the class cache. */
    @Test
    void theFirstEtcdctl() throws IOException {
        Path home = directory.resolve("home");
        Path script = Files.createDirectories(home.resolve("bin")).resolve("etcdctl");
        Files.copy(HOME.resolve("bin/etcdctl"), script, StandardCopyOption.COPY_ATTRIBUTES);
        for (String part : List.of("lib", "system")) {
            Files.createSymbolicLink(home.resolve(part), HOME.resolve(part));
        }
        succeeds("QUOIN_SHARE_CLASSES=auto " + script + " --user=root:PW version");
        Await.until("the class cache", () -> {
            try (Stream<Path> files = Files.list(home.resolve("shared"))) {
                return files.allMatch(file -> file.toString().endsWith(".aot"));
            }
        });
    }

    @Test
    void offlineToolsAndEtcdhelper() throws IOException {
        succeeds("etcdctl --endpoints=HOST --user=root:PW snapshot save written/snapshot.db");
        succeeds("etcdutl snapshot restore written/snapshot.db --data-dir=written/restored");
        fails("etcdutl snapshot restore written/snapshot.db --data-dir=written/refused"
                + " --initial-advertise-peer-urls=ftp://ann:WRONG@CLOSED");
        fails("etcdutl snapshot status written/snapshot.db --password=WRONG");
        fails("etcdhelper -endpoint http://ann:WRONG@HOST ls");
    }

    @Test
    void quoin() throws IOException {
        String root = " --endpoints=HOST --user=root:PW";
        Files.writeString(directory.resolve("secret"), HIDDEN);
        Files.writeString(
                directory.resolve("cluster.yaml"),
                "{trial: 0s, configurations: {plugin: {a: {env: PLUGIN_SECRET}, b: {file: '%s'}}}}"
                        .formatted(directory.resolve("secret")));
        succeeds("quoin deploy apply cluster.yaml --signing-key=deploy.key" + root);
        succeeds("quoin deploy status" + root);
        succeeds("quoin limit set --prefix=/a/ --keys=10" + root);
        succeeds("quoin cluster status" + root);
        succeeds("quoin status --data-dir=written/data");
        fails("ETCDCTL_PASSWORD=HIDDEN quoin limit list --endpoints=HOST --user=root");
        fails("quoin limit list --endpoints=HOST --user=root --pasword=WRONG");
        fails("quoin limit list --endpoints=HOST --user=root --password=PW --password=WRONG");
        fails("ETCDCTL_COMMAND_TIMEOUT=1s quoin deploy status --endpoints=http://ann:WRONG@CLOSED");
    }

    @Test
    void theArchive() throws IOException {
        try (Program archiver = launch("quoin archive run --to=written/archive --endpoints=HOST --user=root:PW")) {
            archiver.await(
                    "a base",
                    () -> run("quoin archive verify --from=written/archive").status() == 0);
            look("the archiver's log", archiver.log());
        }
        fails(
                "AWS_EC2_METADATA_DISABLED=true quoin archive list --from=s3://ann:WRONG@bucket/path?endpoint=http://CLOSED");
        fails("AWS_REGION=eu-west-1 AWS_EC2_METADATA_DISABLED=true AWS_ACCESS_KEY_ID=ann AWS_SECRET_ACCESS_KEY=HIDDEN"
                + " AWS_SESSION_TOKEN=HIDDEN quoin archive list --from=s3://bucket/path?endpoint=http://HOST");
    }

    /** Its API server is the member, which knows none of its paths. */
    @Test
    void theOperator() throws IOException {
        Files.writeString(directory.resolve("kubeconfig"), """
                current-context: c
                contexts: [{name: c, context: {cluster: c, user: u}}]
                clusters: [{name: c, cluster: {server: '%s'}}]
                users: [{name: u, user: {token: %s}}]
                """.formatted(member.endpoint(), HIDDEN));
        fails("KUBECONFIG=kubeconfig KUBERNETES_MASTER=http://HOST MY_POD_NAMESPACE=a MY_POD_NAME=b etcd-operator"
                + " -listen-addr=127.0.0.1:" + Ports.free());
    }

    private void succeeds(String command) throws IOException {
        Output output = run(command);
        assertThat(output.status()).as("%s: %s", command, output.text()).isZero();
    }

    private void fails(String command) throws IOException {
        Output output = run(command);
        assertThat(output.status()).as("%s: %s", command, output.text()).isNotZero();
    }

    private Output run(String command) throws IOException {
        try (Program program = launch(command)) {
            Output output = new Output(program.awaitExit(), program.log());
            look(command, output.text());
            if (!command.contains("archive verify")) {
                // The archiver, whose arguments have the password, runs beside that command.
                lookAtProcesses(MARK);
            }
            return output;
        }
    }

    private void runsUntil(String line, String command) throws IOException {
        try (Program program = launch(command)) {
            program.awaitLine(line);
            look(command, program.log());
        }
    }

    /** Takes variables, a program of {@code bin} and its arguments. */
    private Program launch(String command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>()).directory(directory.toFile());
        builder.environment().putAll(Map.of("ETCDCTL_COMMAND_TIMEOUT", "60s", "QUOIN_SHARE_CLASSES", "use"));
        for (String word : command.split(" ", -1)) {
            String filled = word.replace("PW", PASSWORD)
                    .replace("WRONG", MARK + "-wrong")
                    .replace("HIDDEN", HIDDEN)
                    .replace("HOST", "127.0.0.1:" + member.clientPort())
                    .replace("CLOSED", closed);
            if (!builder.command().isEmpty()) {
                builder.command().add(filled);
            } else if (filled.contains("=")) {
                builder.environment().put(filled.split("=", 2)[0], filled.split("=", 2)[1]);
            } else {
                builder.command().add(HOME.resolve("bin").resolve(filled).toString());
            }
        }
        return Program.start(builder, Files.createTempFile(directory, "output", ".log"));
    }

    private void lookAtProcesses(String secret) {
        ProcessHandle.allProcesses()
                .map(MarkedSecretsTest::arguments)
                .filter(line -> line.contains(secret))
                .forEach(line -> look("a process", line));
    }

    /** The JDK's own method stops after 4 KiB, which a class path can fill. */
    private static String arguments(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), "cmdline"), ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }

    private void look(String where, String text) {
        int at = text.indexOf(MARK);
        if (at >= 0) {
            leaks.add(where + ": " + text.substring(Math.max(0, at - 200), Math.min(text.length(), at + 40)));
        }
    }
}
