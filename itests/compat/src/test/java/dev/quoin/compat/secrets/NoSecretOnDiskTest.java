package dev.quoin.compat.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.google.common.hash.Hashing;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.itests.support.Tools;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs an encrypted cluster and every program of {@code bin} with marked secrets, and searches all that they write, in any file.
 * Only the files that a command line names as the output may hold a secret, and they show that the search finds one.
 *
 * <p>The operator needs Kubernetes for its work, so its own tests search its temporary files.
 */
@Tag("ci")
class NoSecretOnDiskTest {
    private static final String KEY = "/registry/marked-key";
    private static final String VALUE = "marked-value.";
    private static final String PASSWORD = "marked-password";
    private static final String DEPLOYED = "marked-deployed-secret";
    private static final String USER = "alice@example.com";
    private static final String DATA_KEY = "marked-data-key-of-32-characters";

    @TempDir
    Path temporary;

    private Path directory;
    private Traces traces;
    private Server first;
    private String token = "";

    /** The variables of a process with a writable temporary directory, and of one without. */
    private Map<String, String> withTmp;

    private Map<String, String> withoutTmp;

    @BeforeEach
    void prepare() throws IOException {
        directory = temporary.toRealPath();
        traces = new Traces(directory.resolve("traces"));
        Files.writeString(directory.resolve("data.keys"), "current = k1\nk1 = " + base64(DATA_KEY) + "\n");
        Output keys = Tools.quoin(
                "deploy", "keygen", "--signing-key=" + at("deploy.key"), "--public-key=" + at("deploy.pub"));
        assertThat(keys.status()).as(keys.text()).isZero();
        withTmp = variables(Files.createDirectory(directory.resolve("tmp")));
        // Not even root can create a directory below a file.
        withoutTmp = variables(directory.resolve("data.keys/none"));
    }

    private Map<String, String> variables(Path tmp) {
        return Map.of(
                "TMPDIR",
                tmp.toString(),
                "JAVA_TOOL_OPTIONS",
                "-Djava.io.tmpdir=" + tmp,
                "QUOIN_SHARE_CLASSES",
                "use",
                "ETCD_ENCRYPTION_KEY_FILE",
                at("data.keys"),
                "ETCD_JOIN_PASSWORD",
                PASSWORD,
                "ETCDCTL_USER",
                "root:" + PASSWORD,
                "ETCDCTL_DIAL_TIMEOUT",
                "60s",
                "ETCDCTL_COMMAND_TIMEOUT",
                "60s",
                "DEPLOYED_SECRET",
                DEPLOYED);
    }

    @AfterEach
    void end() {
        traces.close();
    }

    @Test
    void onlyTheNamedOutputsHoldASecret() throws Exception {
        // A leak is reported also if a later step fails.
        assertAll(
                this::useEverything,
                () -> assertThat(traces.find(secrets()))
                        // As etcd's, a log names the key of a slow request.
                        .filteredOn(line -> !line.endsWith(".log: a key"))
                        .containsExactlyInAnyOrder(Stream.of("saved-0.db", "saved-1.db", "exported.db")
                                .flatMap(name -> Stream.of("a key", "a value").map(what -> at(name) + ": " + what))
                                .toArray(String[]::new)));
        try (Stream<Path> bin = Files.list(Distribution.HOME.resolve("bin"))) {
            assertThat(bin.map(program -> program.getFileName().toString()).filter(name -> !name.endsWith(".cmd")))
                    .containsExactlyInAnyOrderElementsOf(traces.programs());
        }
    }

    private void useEverything() throws IOException {
        first = member("m1", withTmp, "--enable-console");
        useTheProgramsBesideTheCluster();
        first.awaitReady();
        fill();
        // The second member gets the data as a snapshot, because the rewrite has deleted the log.
        succeed(quoin(withTmp, "rewrite", "--data-dir=" + first.data()));
        assertThat(join("m2", withoutTmp).wholeLog()).contains("received and saved database snapshot");
        Server third = join("m3", withoutTmp, "--storage-backend=mvstore");
        deploy();
        useTheCluster();
        useAKilledMember(third);
        succeed(quoin(
                withoutTmp,
                "archive",
                "keygen",
                "--private-key=" + at("archive.key"),
                "--public-key=" + at("archive.pub")));
        archive("archive-0", withTmp);
        readTheArchive();
        archive("archive-1", withoutTmp);
        askForTmpdir(quoin(withoutTmp, "usage", to()));
        askForTmpdir(quoin(withoutTmp, "archive", "verify", "--from=" + at("archive-1")));
    }

    private static Map<String, String> secrets() {
        Map<String, String> secrets = new HashMap<>(Map.of(
                "a key", KEY,
                "a value", VALUE,
                "a value in Base64", base64(VALUE.repeat(3)),
                "a password", PASSWORD,
                "a deployment's secret", DEPLOYED,
                "the data's key", DATA_KEY,
                "the data's key in Base64", base64(DATA_KEY).substring(0, 40)));
        secrets.put(
                "a user's hashed name", Hashing.sha256().hashString(USER, UTF_8).toString());
        return secrets;
    }

    private void useTheProgramsBesideTheCluster() throws IOException {
        succeed(
                tool("etcd-operator", withTmp, "-version"),
                tool("quoin-distribution", withTmp, "--help"),
                tool("share-classes", withTmp, "--help"));
        int port = Ports.free();
        Program local = tool(
                "etcd-local-cluster",
                withTmp,
                "--members=1",
                "--data-dir=" + at("local"),
                "--client-port=" + port,
                "--peer-port=" + Ports.free());
        try {
            local.await("its member", () -> Http.succeeds("http://127.0.0.1:" + port + "/health"));
            put("http://127.0.0.1:" + port, VALUE.repeat(10));
        } finally {
            local.stop();
        }
    }

    private void fill() throws IOException {
        put(first.endpoint(), VALUE.repeat(10));
        for (String user : List.of("root", USER)) {
            post("/v3/auth/user/add", "{'name':'" + user + "','password':'" + PASSWORD + "'}");
        }
        post("/v3/auth/user/grant", "{'user':'root','role':'root'}");
        // It cannot log in.
        succeed(tool("etcdhelper", withoutTmp, "-endpoint", first.endpoint(), "dump"));
        post("/v3/auth/enable", "{}");
        logIn(USER);
        post("/console/api/logout", "");
        logIn("root");
    }

    private Server join(String name, Map<String, String> variables, String... flags) throws IOException {
        List<String> all =
                new ArrayList<>(List.of("--initial-cluster=", "--join=" + first.endpoint(), "--join-user=root"));
        all.addAll(List.of(flags));
        Server member = member(name, variables, all.toArray(String[]::new));
        member.awaitReady();
        member.await("its vote", () -> !post("/v3/cluster/member/list", "{}").contains("isLearner"));
        return member;
    }

    private void deploy() throws IOException {
        Files.writeString(
                directory.resolve("cluster.yaml"),
                "configurations:\n  com.example.plugin:\n    password: {env: DEPLOYED_SECRET}\n");
        succeed(quoin(withoutTmp, "deploy", "apply", at("cluster.yaml"), "--signing-key=" + at("deploy.key"), to()));
    }

    private void useTheCluster() throws IOException {
        succeed(
                tool("etcdctl", withTmp, to(), "snapshot", "save", at("saved-0.db")),
                tool("etcdctl", withoutTmp, to(), "snapshot", "save", at("saved-1.db")));
        succeed(quoin(withTmp, "usage", to()));
    }

    private void archive(String name, Map<String, String> variables) throws IOException {
        Program archiver =
                quoin(variables, "archive", "run", to(), "--to=" + at(name), "--public-key=" + at("archive.pub"));
        archiver.awaitLine("stored a base snapshot");
        long revision = Long.parseLong(put(first.endpoint(), VALUE).replaceAll("(?s).*\"revision\":\"(\\d+).*", "$1"));
        archiver.await("the last write", () -> lists(name, revision));
        archiver.stop();
    }

    private void readTheArchive() throws IOException {
        String from = "--from=" + at("archive-0");
        String key = "--private-key=" + at("archive.key");
        succeed(
                quoin(
                        withTmp,
                        "archive",
                        "restore-prefix",
                        from,
                        key,
                        to(),
                        "--latest",
                        "--prefix=" + KEY,
                        "--to-prefix=/copy"),
                quoin(withoutTmp, "archive", "export", from, key, "--latest", at("exported.db")),
                quoin(withTmp, "archive", "verify", from, key));
    }

    private boolean lists(String archive, long revision) {
        return Tools.quoin("archive", "list", "--from=" + at(archive)).text().contains("-" + revision + " ");
    }

    /** The last writes are only in its WAL. */
    private void useAKilledMember(Server member) throws IOException {
        // It has joined after the login, and so needs another token.
        logIn("root");
        put(member.endpoint(), VALUE.repeat(10));
        member.kill();
        String data = member.data().toString();
        succeed(
                tool("etcdutl", withTmp, "hashkv", data),
                tool("etcdutl", withTmp, "snapshot", "restore", at("saved-0.db"), "--data-dir=" + at("restored")));
        succeed(tool("etcdutl", withoutTmp, "backup", "--data-dir=" + data, "--backup-dir=" + at("backup")));
        succeed(tool("etcdutl", withoutTmp, "defrag", "--data-dir=" + data));
        succeed(tool("etcdutl", withTmp, "rebuild", "--data-dir=" + data, to(), "--from=" + first.endpoint()));
    }

    private Server member(String name, Map<String, String> variables, String... flags) throws IOException {
        Server member = Server.of(Kind.QUOIN, directory.resolve(name))
                .named(name)
                .command(traces.command("etcd"))
                .variables(variables)
                .flags("--deploy-public-keys=" + at("deploy.pub"), "--bcrypt-cost=4", "--auth-token-ttl=3600")
                .flags(flags);
        return traces.add("etcd", member.launch());
    }

    private Program quoin(Map<String, String> variables, String... arguments) throws IOException {
        return tool("quoin", variables, arguments);
    }

    private Program tool(String name, Map<String, String> variables, String... arguments) throws IOException {
        return traces.start(name, variables, List.of(arguments));
    }

    private static void succeed(Program... programs) {
        for (Program program : programs) {
            assertThat(program.awaitExit()).as(program.log()).isZero();
        }
    }

    private static void askForTmpdir(Program program) {
        assertThat(program.awaitExit()).as(program.log()).isNotZero();
        assertThat(program.log()).contains("set TMPDIR");
    }

    private void logIn(String user) throws IOException {
        token = "";
        token = post("/v3/auth/authenticate", "{'name':'" + user + "','password':'" + PASSWORD + "'}")
                .replaceAll("(?s).*\"token\":\"([^\"]+).*", "$1");
    }

    private String put(String endpoint, String value) throws IOException {
        return send(endpoint + "/v3/kv/put", "{'key':'" + base64(KEY) + "','value':'" + base64(value) + "'}");
    }

    private String post(String path, String json) throws IOException {
        return send(first.endpoint() + path, json);
    }

    private String send(String url, String json) throws IOException {
        String[] headers = token.isEmpty() ? new String[0] : new String[] {"Authorization", token};
        HttpResponse<String> response = Http.send("POST", url, json.replace('\'', '"'), headers);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response.body();
    }

    private String to() {
        return "--endpoints=" + first.endpoint();
    }

    private String at(String name) {
        return directory.resolve(name).toString();
    }

    private static String base64(String bytes) {
        return Base64.getEncoder().encodeToString(bytes.getBytes(ISO_8859_1));
    }
}
