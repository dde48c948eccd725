package dev.quoin.compat.auth;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.client.Ownership;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.itests.support.Tools;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with npm's {@code oidc-provider} as its issuer, and each kind of client for longer than a token lasts. */
@Tag("long")
class OidcProviderTest {
    private static final Path PACKAGES = Path.of("target/oidc");
    private static final int TOKEN_SECONDS = 15;
    private static final int LEASE_SECONDS = 20;

    @TempDir
    private Path directory;

    private final int port = Ports.free();
    private final String issuer = "http://127.0.0.1:" + port;
    private final List<Program> programs = new ArrayList<>();
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() throws InterruptedException {
        renewals.shutdown();
        programs.forEach(Program::close);
        assertThat(renewals.awaitTermination(Await.LIMIT.toSeconds(), SECONDS)).isTrue();
    }

    @Test
    void clientsOfAGroupOutliveTheirTokens() throws Exception {
        assertThat(PACKAGES)
                .as("the npm packages that itests/verify --full installs")
                .isDirectory();
        Path lateFile = directory.resolve("late");
        String setting =
                "--oidc-issuers=url=%s,audience=cli,audience=etcd,require=scope=write,group=sre=ops,group=backup=root,token-file=%s";
        try (Cluster cluster = Cluster.of(
                                directory,
                                List.of(Kind.QUOIN, Kind.QUOIN),
                                member -> member.alwaysEmbedded()
                                        .variable("QUOIN_FEATURES", "quoin,oidc")
                                        .flags(
                                                setting.formatted(issuer, lateFile),
                                                "--authenticator-allow-root",
                                                "--bcrypt-cost=4",
                                                "--election-timeout=3000",
                                                "--auth-audit-log=" + audit(member)))
                        .start();
                Rpcs rpcs = new Rpcs(cluster.member(0))) {
            for (Server member : cluster.members()) {
                assertThat(Http.send("GET", member.endpoint() + "/readyz", "").body())
                        .contains("[-]bundles failed: invalid --oidc-issuers");
            }
            Files.writeString(lateFile, "any");
            for (Server member : cluster.members()) {
                member.awaitAnswer("/metrics", "quoin_oidc_failing_issuers 1");
                member.awaitReady();
                assertThat(member.page("/metrics")).containsPattern("quoin_oidc_key_fetch_failures_total\\S+ [1-9]");
                assertThat(member.page("/quoin/cluster")).contains("cannot be fetched");
            }
            node("issuer.mjs", port, TOKEN_SECONDS).awaitLine("listening");
            cluster.members().forEach(member -> member.awaitAnswer("/metrics", "quoin_oidc_failing_issuers 0"));
            rpcs.addUser("", "ops", "own");
            rpcs.enable("r");
            assertThat(rpcs.outcome(token("dave"), "KV/Range", "key: '/ops/k'")).contains("invalid auth token");

            runClients(cluster);
            for (Server member : cluster.members()) {
                assertThat(Files.readString(audit(member)))
                        .contains("\"user\":\"ops\",\"subject\":\"carol\",\"action\":\"Txn\"");
            }
        }
    }

    private void runClients(Cluster cluster) throws Exception {
        renewFiles();
        var unused = renewals.scheduleWithFixedDelay(this::renewFiles, 2, 2, SECONDS);
        String first = cluster.member(0).endpoint();
        Path archive = directory.resolve("archive");
        tool("quoin", "archive", "run", "--endpoints=" + cluster.endpoints(), tokenFile("archiver"), "--to=" + archive);
        Program holder = tool(
                "etcdctl",
                "--endpoints=" + first,
                "--command-timeout=60s",
                tokenFile("carol"),
                "lock",
                "--ttl=" + LEASE_SECONDS,
                "/ops/lock");
        Program nodeWatch = node("watch.mjs", first, directory.resolve("carol"), "/ops/k");
        holder.awaitLine("/ops/lock/");
        nodeWatch.awaitLine("watching");
        try (Client client = Client.builder()
                .endpoints(cluster.member(1).endpoint())
                .failoverTimeout(Await.LIMIT)
                .tokenSupplier(() -> token("carol"))
                .build()) {
            List<String> seen = new CopyOnWriteArrayList<>();
            client.watch(
                            WatchCreateRequest.newBuilder()
                                    .setKey(Keys.of("/ops/k"))
                                    .build(),
                            response -> response.getEventsList()
                                    .forEach(event ->
                                            seen.add(event.getKv().getValue().toStringUtf8())))
                    .created()
                    .join();
            Lease lease = client.lease(Duration.ofSeconds(LEASE_SECONDS)).join();
            CompletableFuture<Ownership> waiter = client.lock("/ops/lock", lease);

            List<String> written = new ArrayList<>();
            Instant end = Instant.now().plusSeconds(TOKEN_SECONDS + LEASE_SECONDS + 2);
            while (Instant.now().isBefore(end)) {
                String value = "v" + written.size();
                client.put("/ops/k", value).join();
                written.add(value);
                Await.millis(200);
            }
            Await.until("all events", () -> seen.equals(written));
            written.forEach(value -> nodeWatch.awaitLine("value " + value + ";"));
            assertThat(nodeWatch.wholeLog()).contains("the login has expired");
            assertThat(waiter).isNotDone();
            holder.stop();
            long revision = client.put("/ops/last", "").join().getHeader().getRevision();
            assertThat(waiter.get(Await.LIMIT.toSeconds(), SECONDS).lease().isAlive())
                    .isTrue();
            Path exported = directory.resolve("exported.db");
            Await.that("the last revision in the archive")
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> Tools.quoin(
                                            "archive",
                                            "export",
                                            "--from=" + archive,
                                            "--revision=" + revision,
                                            exported.toString())
                                    .status()
                            == 0);
        }
    }

    private Path audit(Server member) {
        return directory.resolve("audit-" + member.clientPort());
    }

    private String tokenFile(String name) {
        return "--auth-jwt-token-file=" + directory.resolve(name);
    }

    private void renewFiles() {
        try {
            for (String name : List.of("carol", "archiver")) {
                Files.move(
                        Files.writeString(directory.resolve("next"), token(name) + "\n"),
                        directory.resolve(name),
                        ATOMIC_MOVE);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String token(String name) {
        String form = "grant_type=client_credentials&scope=read+write&client_secret=secret&client_id=" + name;
        try {
            String body = Http.send(
                            "POST", issuer + "/token", form, "Content-Type", "application/x-www-form-urlencoded")
                    .body();
            assertThat(body).contains("access_token");
            return body.replaceFirst(".*\"access_token\":\"([^\"]+)\".*", "$1");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Node looks for packages beside the script. */
    private Program node(String script, Object... arguments) throws IOException {
        Path copy = Files.copy(Path.of("src/test/node", script), PACKAGES.resolve(script), REPLACE_EXISTING);
        return start(new ProcessBuilder("node", copy.toString()), arguments);
    }

    private Program tool(String name, Object... arguments) throws IOException {
        return start(new ProcessBuilder(Distribution.program(name).toString()), arguments);
    }

    private Program start(ProcessBuilder command, Object... arguments) throws IOException {
        Stream.of(arguments).map(Object::toString).forEach(command.command()::add);
        Program program = Program.start(command, PACKAGES.resolve("program-" + port + "-" + programs.size() + ".log"));
        programs.add(program);
        return program;
    }
}
