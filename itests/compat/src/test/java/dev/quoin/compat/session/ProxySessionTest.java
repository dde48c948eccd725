package dev.quoin.compat.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.proxy.CommandLines;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The scripts through {@code grpc-proxy}, in front of etcd. Each answer must be the member's own, or else the one that
 * etcd's proxy gives, which is then started for the comparison.
 */
final class ProxySessionTest {
    static List<String> scripts() {

        return List.of(System.getProperty("scripts", "kv,watch").split(","));
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void answersAsTheMemberOrEtcdsProxyDoes(String name, @TempDir Path directory) throws Exception {
        compare(name, directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"txn", "lease", "lock"})
    @Tag("long")
    void answersTransactionsLeasesAndLocksLikewise(String name, @TempDir Path directory) throws Exception {
        compare(name, directory);
    }

    private static void compare(String name, Path directory) throws Exception {
        Script script = Script.read(name, Release.INSTALLED);
        FutureTask<List<String>> member = new FutureTask<>(() -> hold(script, directory.resolve("member"), null));
        new Thread(member, "member").start();
        List<String> quoin = hold(script, directory.resolve("quoin"), Server.Kind.QUOIN);
        List<String> direct = member.get();
        List<String> etcd = quoin.equals(direct) ? direct : hold(script, directory.resolve("etcd"), Server.Kind.ETCD);
        List<String> complaints = new ArrayList<>();
        for (int i = 0; i < quoin.size(); i++) {
            if (!quoin.get(i).equals(direct.get(i)) && !quoin.get(i).equals(etcd.get(i))) {
                complaints.add(script.steps().get(i) + "\n  member: " + direct.get(i) + "\n  etcd's proxy: "
                        + etcd.get(i) + "\n  Quoin's proxy: " + quoin.get(i));
            }
        }
        assertThat(String.join("\n", complaints)).isEmpty();
    }

    private static List<String> hold(Script script, Path directory, Server.@Nullable Kind proxyKind) throws Exception {
        Path data = Files.createDirectories(directory).resolve("data");
        // A proxy splits watch responses by its own limit, which must equal the member's in that script.
        String[] limit = script.options().stream()
                .filter(option -> script.name().equals("watch") && option.startsWith("--max-request-bytes="))
                .map(option -> option.replace("request", "send"))
                .toArray(String[]::new);
        try (Server server =
                        Server.start(Server.Kind.ETCD, data, script.options().toArray(String[]::new));
                Server proxy = proxyKind == null
                        ? null
                        : CommandLines.grpcProxy(proxyKind, directory, server.endpoint(), limit)) {
            if (proxy != null) {
                proxy.awaitLine("started gRPC proxy");
            }
            try (Session session = new Session(server, proxy == null ? server.clientPort() : proxy.clientPort())) {
                return session.take(script.steps());
            }
        }
    }
}
