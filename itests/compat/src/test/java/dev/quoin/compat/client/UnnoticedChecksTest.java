package dev.quoin.compat.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.ConnectionMonitor;
import dev.quoin.client.ConnectionState;
import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.StallRelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client's probes leave no trace even while it has nothing that it may read. Its user may only use the keys below {@code app/}. */
@Tag("long")
final class UnnoticedChecksTest {
    /** A busy machine causes the warnings about slow requests and a slow disk. */
    private static final Pattern WARNING = Pattern.compile("\"level\":\"(?:warn|error)\"((?!.*(?:too long|slow)).*)");

    @TempDir
    Path directory;

    private Path audit;
    private Server member;
    private List<String> warnings;

    @BeforeEach
    void start() throws IOException {
        audit = directory.resolve("audit");
        member = Embedded.start(
                Server.Kind.QUOIN, directory.resolve("data"), "--bcrypt-cost=4", "--auth-audit-log=" + audit);
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void whileItsLoginHangsOnAnotherEndpoint() throws Exception {
        enableAuthentication();
        try (StallRelay stalled = new StallRelay(member.clientPort())) {
            stalled.stall();
            // A client begins with any of its endpoints.
            member.await("a probe", () -> {
                try (Client client = Client.builder()
                        .endpoints(stalled.url(), member.endpoint())
                        .credentials("app", "secret")
                        .build()) {
                    client.get("app/key").join();
                }
                return hasAnsweredARead("InvalidArgument");
            });
        }
        assertNoTrace();
    }

    @Test
    void whileItsWriteIsOverdueBehindAProxy() throws Exception {
        // With an advertised address, the proxy answers a request for the members by itself.
        List<String> command = List.of(
                "grpc-proxy",
                "start",
                "--listen-addr=127.0.0.1:PORT",
                "--advertise-client-url=127.0.0.1:PORT",
                "--endpoints=127.0.0.1:" + member.clientPort());
        try (Server proxy = Server.of(Server.Kind.QUOIN, directory.resolve("proxy"))
                        .commandLine(command)
                        .launch();
                StallRelay relay = new StallRelay(proxy.clientPort())) {
            enableAuthentication();
            proxy.awaitAnswer("/health", "true");
            try (Client client = Client.builder()
                    .endpoints(relay.url())
                    .credentials("app", "secret")
                    .build()) {
                CompletableFuture<ConnectionState> state = new CompletableFuture<>();
                ConnectionMonitor monitor = client.onConnectionState(state::complete);
                assertThat(state.join()).isEqualTo(ConnectionState.CONNECTED);
                monitor.close();
                relay.stall();
                CompletableFuture<?> put = client.put("app/key", "value");
                member.await("a probe", () -> hasAnsweredARead("PermissionDenied"));
                relay.restore();
                put.join();
            }
        }
        assertNoTrace();
    }

    private void enableAuthentication() throws IOException {
        for (String command : List.of(
                "user add root:secret",
                "role add root",
                "user grant-role root root",
                "user add app:secret",
                "role add app",
                "role grant-permission app --prefix readwrite app/",
                "user grant-role app app",
                "auth enable")) {
            member.print(command.split(" "));
        }
        warnings = member.lines(WARNING);
    }

    private boolean hasAnsweredARead(String code) {
        return Pattern.compile("grpc_server_handled_total\\{grpc_code=\"" + code + "\",grpc_method=\"Range\".*} [1-9]")
                .matcher(member.page("/metrics"))
                .find();
    }

    private void assertNoTrace() throws IOException {
        assertThat(member.page("/metrics")).contains("\nquoin_auth_refused_requests_total 0");
        assertThat(member.lines(WARNING)).isEqualTo(warnings);
        member.stop();
        assertThat(Files.readAllLines(audit)).isNotEmpty().allMatch(line -> line.contains("\"result\":\"ok\""));
    }
}
