package dev.quoin.itests.operations;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.tls.Authority;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example's front end for Redis clients, built by Maven from its own files, and Debian's {@code redis-cli} over TLS. */
@Tag("long")
final class RedisExampleTest {
    private static final Path EXAMPLE = Path.of("../../distribution/examples/own-bundles");
    private static final int PORT = Ports.free();

    @TempDir
    static Path directory;

    private static Authority authority;
    private static Server member;

    @BeforeAll
    static void buildAndInstall() throws Exception {
        Program.output("cp", "-R", EXAMPLE, directory.resolve("project"));
        Program.output(
                "mvn",
                "-B",
                "-ntp",
                "-Dmaven.repo.local=" + System.getProperty("maven.repo.local"),
                "-f",
                directory.resolve("project"),
                "-pl",
                "redis,jsonfilter,starts",
                "package");
        authority = Authority.create(directory.resolve("tls"), "authority");
        Authority.Issued own = authority.issue("member", "127.0.0.1");
        for (String name : List.of("root", "nobody", "alice", "uninvited")) {
            authority.issue(name);
        }
        member = configured("secure", PORT)
                .clientTls()
                .flags(
                        "--cert-file=" + own.certificate(),
                        "--key-file=" + own.key(),
                        "--trusted-ca-file=" + authority.certificate(),
                        "--client-cert-auth",
                        "--client-crl-file=" + authority.revoke(authority.issueAs("revoked", "alice")),
                        "--client-cert-allowed-cn=root,nobody,alice",
                        "--bcrypt-cost=4")
                .startReady();
        member.quoin("bundle", "install", jar("redis"), jar("jsonfilter"), jar("starts"));
        Await.until("the marker", () -> etcdctl("get", "started").contains("yes"));
        for (String command : List.of(
                "user add root:secret",
                "user grant-role root root",
                "role add app",
                "role grant-permission app readwrite /app/ --prefix",
                "role grant-permission app readwrite /config/ --prefix",
                "user add alice:wonder",
                "user grant-role alice app",
                "user add bob:builder",
                "auth enable")) {
            etcdctl(command.split(" ", -1));
        }
    }

    private static Server configured(String name, int port) throws IOException {
        Path etc = Files.createDirectories(directory.resolve(name + "-etc"));
        Files.writeString(etc.resolve("com.example.redis.cfg"), "port = " + port + "\n");
        return Members.alone(directory.resolve(name)).variable("QUOIN_CONFIG_DIR", etc.toString());
    }

    @AfterAll
    static void stop() {
        if (member != null) {
            member.close();
        }
    }

    @Test
    void hasAtMost280Lines() throws IOException {
        int lines = 0;
        try (Stream<Path> files = Files.walk(EXAMPLE.resolve("redis/src"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                lines += Files.readAllLines(file).size();
            }
        }
        assertThat(lines).isBetween(1, 280);
    }

    @Test
    void etcdctlReadsWhatWasSet() throws IOException {
        try (RedisCli redis = new RedisCli("nobody")) {
            assertThat(redis.ask("AUTH alice wonder")).isEqualTo("OK");
            assertThat(redis.ask("GET /app/color")).isEqualTo("(nil)");
            assertThat(redis.ask("SET /app/color blue NX")).isEqualTo("OK");
            assertThat(redis.ask("SET /app/color red nx EX 1000")).isEqualTo("(nil)");
            assertThat(etcdctl("get", "/app/color")).isEqualTo("/app/color\nblue\n");
            assertThat(redis.ask("SET /app/bytes \"a\\r\\n\\xff\"")).isEqualTo("OK");
            assertThat(redis.ask("GET /app/bytes")).isEqualTo("\"a\\r\\n\\xff\"");
            assertThat(redis.ask("INCR /app/color")).contains("ERR value is not an integer");
            assertThat(redis.ask("SET /app/color " + Long.MAX_VALUE)).isEqualTo("OK");
            assertThat(redis.ask("INCR /app/color")).contains("out of range");
            assertThat(redis.ask("SET /app/color red XX")).contains("ERR syntax error");
            assertThat(redis.ask("SET /app/color red EX 0")).contains("ERR invalid expire time");
            assertThat(redis.ask("DEL /app/color /app/none /app/bytes /app/color"))
                    .isEqualTo("(integer) 2");
            assertThat(redis.ask("FLUSHALL")).contains("ERR unknown command");
        }
        assertThat(etcdctl("get", "/app/color")).isEmpty();
    }

    /** redis-py 8 begins with {@code HELLO 3}, logs in by it, and sends {@code INCRBY} for {@code incr()}. */
    @Test
    void servesWhatRedisPySends() throws IOException {
        try (RedisCli redis = new RedisCli("nobody")) {
            assertThat(redis.ask("HELLO 4")).contains("NOPROTO");
            assertThat(redis.ask("HELLO 3 AUTH alice")).contains("ERR syntax error");
            assertThat(redis.ask("HELLO 3 AUTH alice guessed")).contains("authentication failed");
            assertThat(redis.ask("INCRBY /app/sum 5")).contains("NOPERM");
            assertThat(redis.ask("HELLO 3 AUTH alice wonder")).isEqualTo("1# \"server\" => \"quoin\"");
            assertThat(redis.nextLine()).isEqualTo("2# \"proto\" => (integer) 3");
            assertThat(redis.ask("CLIENT SETINFO LIB-NAME redis-py")).contains("ERR unknown command");
            assertThat(redis.ask("GET /app/sum")).isEqualTo("(nil)");
            assertThat(redis.ask("INCRBY /app/sum 5")).isEqualTo("(integer) 5");
            assertThat(redis.ask("INCRBY /app/sum -7")).isEqualTo("(integer) -2");
            assertThat(redis.ask("INCRBY /app/sum " + Long.MIN_VALUE)).contains("out of range");
            assertThat(redis.ask("INCRBY /app/sum x")).contains("not an integer");
            assertThat(redis.ask("DEL")).contains("wrong number of arguments");
        }
    }

    @Test
    void aKeyExpiresAlsoAfterAnIncrementAndWithoutItsConnection() throws IOException {
        try (RedisCli redis = new RedisCli("alice")) {
            assertThat(redis.ask("SET /app/lasting 1 EX 1000")).isEqualTo("OK");
            assertThat(redis.ask("SET /app/brief 1 EX 5")).isEqualTo("OK");
            assertThat(redis.ask("INCR /app/brief")).isEqualTo("(integer) 2");
        }
        Await.until("the key expires", () -> etcdctl("get", "/app/brief").isEmpty());
        assertThat(etcdctl("get", "/app/lasting")).isNotEmpty();
    }

    @Test
    void aUserWithoutThePermissionIsRefused() throws IOException {
        etcdctl("put", "/app/guarded", "1");
        List<String> commands =
                List.of("GET /app/guarded", "SET /app/guarded 2", "INCR /app/guarded", "DEL /app/guarded");
        try (RedisCli redis = new RedisCli("nobody")) {
            assertThat(commands)
                    .allSatisfy(command -> assertThat(redis.ask(command)).contains("NOPERM"));
            assertThat(redis.ask("AUTH alice guessed")).contains("authentication failed");
            assertThat(redis.ask("GET /app/guarded")).contains("NOPERM");
        }
        // A password outranks the certificate.
        try (RedisCli redis = new RedisCli("alice")) {
            assertThat(redis.ask("GET /app/guarded")).isEqualTo("\"1\"");
            assertThat(redis.ask("DEL /app/guarded /other")).contains("NOPERM");
            assertThat(redis.ask("AUTH bob builder")).isEqualTo("OK");
            assertThat(commands)
                    .allSatisfy(command -> assertThat(redis.ask(command)).contains("NOPERM"));
        }
        assertThat(etcdctl("get", "/app/guarded")).isEqualTo("/app/guarded\n1\n");
    }

    @Test
    void aFilterSeesTheRequests() throws IOException {
        try (RedisCli redis = new RedisCli("alice")) {
            assertThat(redis.ask("SET /config/app debug=true")).contains("must be JSON");
            assertThat(redis.ask("SET /config/app debug=true NX")).contains("must be JSON");
            assertThat(redis.ask("SET /config/app {}")).isEqualTo("OK");
        }
    }

    @Test
    void aRevokedOrUnlistedCertificateIsRefused() throws IOException {
        for (Map.Entry<String, String> refused : Map.of(
                        "revoked", "revoked", "uninvited", "client certificate authentication failed")
                .entrySet()) {
            Output answer = Program.run(command(refused.getKey(), authority, "GET", "/app/any"), "");
            assertThat(answer.status()).isNotZero();
            // SIGPIPE ends redis-cli without a message, if the member has closed the connection before the command is
            // written.
            assertThat(answer.text()).containsPattern("\\A(Error|Could not connect|I/O error|\\z)");
            member.await(
                    "the reason",
                    () -> member.log()
                            .lines()
                            .anyMatch(
                                    line -> line.contains("on a bundle's port") && line.contains(refused.getValue())));
        }
    }

    @Test
    void servesAReloadedCertificate() throws Exception {
        Authority next = Authority.create(directory.resolve("next"), "next authority");
        assertThat(once("alice", next, "GET", "/app/any")).contains("certificate verify failed");
        Authority.Issued renewed = next.issue("member", "127.0.0.1");
        try {
            Files.copy(renewed.key(), tls("member-key.pem"), StandardCopyOption.REPLACE_EXISTING);
            Files.copy(renewed.certificate(), tls("member.pem"), StandardCopyOption.REPLACE_EXISTING);
            assertThat(once("alice", next, "GET", "/app/any")).isEqualTo("(nil)\n");
        } finally {
            authority.issue("member", "127.0.0.1");
        }
    }

    @Test
    void concurrentIncrementsEachGetTheirOwnNumber() throws IOException {
        List<Process> clients = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            clients.add(command("alice", authority, "-r", "25", "INCR", "/app/count")
                    .start());
        }
        List<String> answers = new ArrayList<>();
        clients.forEach(client -> client.inputReader().lines().forEach(answers::add));
        assertThat(answers)
                .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, 200)
                        .mapToObj(number -> "(integer) " + number)
                        .toList());
    }

    @Test
    void aConnectionAndItsLoginOutliveUpdatesAndARestartOfTheCore() throws IOException {
        try (RedisCli redis = new RedisCli("nobody")) {
            assertThat(redis.ask("AUTH alice wonder")).isEqualTo("OK");
            long accepted = redis.socketInode();
            int count = 0;
            for (String bundle : List.of("v3", "server", "wal", "endpoint")) {
                Path jar = Repacked.version(bundle, "9.0.0", directory);
                member.quoin("bundle", "update", bundle, jar.toString());
                assertThat(redis.ask("INCR /app/updates")).as(bundle).isEqualTo("(integer) " + ++count);
                if (bundle.equals("v3")) {
                    // The example "starts" has a static reference to Client. It would be refused if it started again.
                    assertThat(member.log()).doesNotContain("cannot write the marker");
                }
            }
            member.quoin("bundle", "stop", "server");
            assertThat(redis.ask("GET /app/updates")).contains("ERR UNAVAILABLE");
            member.quoin("bundle", "start", "server");
            assertThat(redis.ask("INCR /app/updates")).isEqualTo("(integer) " + ++count);
            assertThat(redis.socketInode()).isEqualTo(accepted);
        }
        assertThat(once("alice", authority, "GET", "/app/updates")).isEqualTo("\"5\"\n");
    }

    @Test
    void withoutACertificateItServesPlainTextWithinItsLimits() throws IOException {
        int port = Ports.free();
        List<Socket> held = new ArrayList<>();
        try (Server plain = configured("plain", port).startReady()) {
            plain.quoin("bundle", "install", jar("redis"));
            String get = "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n";
            Await.until(
                    "the port",
                    () -> Program.run(new ProcessBuilder("redis-cli", "-p", "" + port, "GET", "k"), "")
                                    .status()
                            == 0);
            for (String bad : List.of(
                    "*129\r\n", "*-1\r\n", "*\r\n", "*0000000001", "*1\r\n$1048577\r\n", "*1\r\n+", "*1\r\n$1\r\nab")) {
                assertThat(exchange(held, port, bad)).as(bad).startsWith("-ERR Protocol error");
            }
            String half = "$600000\r\n";
            assertThat(exchange(held, port, "*2\r\n" + half + "x".repeat(600_000) + "\r\n" + half))
                    .contains("too long");
            assertThat(exchange(held, port, "P")).isNull();
            try (Socket resp3 = new Socket(InetAddress.getLoopbackAddress(), port)) {
                resp3.setSoTimeout((int) Await.LIMIT.toMillis());
                resp3.getOutputStream().write(("*2\r\n$5\r\nHELLO\r\n$1\r\n3\r\n" + get).getBytes(ISO_8859_1));
                resp3.shutdownOutput();
                assertThat(new String(resp3.getInputStream().readAllBytes(), ISO_8859_1))
                        .startsWith("%2\r\n")
                        .endsWith(":3\r\n_\r\n");
            }

            for (int i = 0; i < 128; i++) {
                Await.that("a free place").ignoreExceptions().until(() -> exchange(held, port, get), "$-1"::equals);
            }
            assertThat(exchange(held, port, "")).isNull();
            plain.print("user", "add", "root:secret");
            plain.print("auth", "enable");
            Socket last = held.get(held.size() - 2);
            assertThat(exchange(last, get)).startsWith("-NOAUTH");

            plain.quoin("bundle", "uninstall", "redis");
            assertThat(last.getInputStream().read()).isEqualTo(-1);
            Await.until("its threads end", () -> !Members.threads(plain).contains("redis"));
        } finally {
            for (Socket socket : held) {
                socket.close();
            }
        }
    }

    private static String exchange(List<Socket> held, int port, String request) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        held.add(socket);
        socket.setSoTimeout((int) Await.LIMIT.toMillis());
        return exchange(socket, request);
    }

    private static String exchange(Socket socket, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1)).readLine();
    }

    private static String jar(String module) {
        return directory
                .resolve("project/%1$s/target/%1$s-1.0.0.jar".formatted(module))
                .toString();
    }

    private static Path tls(String file) {
        return directory.resolve("tls").resolve(file);
    }

    private static String etcdctl(String... arguments) throws IOException {
        ProcessBuilder command = Etcdctl.process(
                "--endpoints=" + member.endpoint(),
                "--command-timeout=60s",
                "--cacert=" + authority.certificate(),
                "--cert=" + tls("root.pem"),
                "--key=" + tls("root-key.pem"));
        command.command().addAll(List.of(arguments));
        return Program.output(command);
    }

    private static ProcessBuilder command(String certificate, Authority trusted, String... arguments) {
        List<String> words = new ArrayList<>(List.of("redis-cli", "--no-raw", "-p", "" + PORT, "--tls"));
        words.addAll(List.of("--cacert", trusted.certificate().toString()));
        words.addAll(List.of("--cert", tls(certificate + ".pem").toString()));
        words.addAll(List.of("--key", tls(certificate + "-key.pem").toString()));
        words.addAll(List.of(arguments));
        return new ProcessBuilder(words).redirectErrorStream(true);
    }

    private static String once(String certificate, Authority trusted, String... arguments) throws IOException {
        return Program.run(command(certificate, trusted, arguments), "").text();
    }

    /** One process of {@code redis-cli}, which reads commands from its standard input. */
    private static final class RedisCli implements AutoCloseable {
        private final Process process;

        RedisCli(String certificate) throws IOException {
            process = command(certificate, authority).start();
        }

        String ask(String command) throws IOException {
            Writer commands = process.outputWriter();
            commands.write(command + "\n");
            commands.flush();
            return nextLine();
        }

        String nextLine() throws IOException {
            String line = process.inputReader().readLine();
            // After a slow command it prints the time, as "(0.52s)".
            return line.matches("\\([0-9.]+s\\)") ? process.inputReader().readLine() : line;
        }

        /** Identifies the connection, because {@code redis-cli} reconnects by itself. */
        long socketInode() throws IOException {
            String target = Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/fd/3"))
                    .toString();
            assertThat(target).startsWith("socket:");
            return Long.parseLong(target.replaceAll("\\D", ""));
        }

        @Override
        public void close() {
            process.destroy();
        }
    }
}
