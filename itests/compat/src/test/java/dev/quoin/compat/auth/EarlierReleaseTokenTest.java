package dev.quoin.compat.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The form of simple tokens during a rolling upgrade from {@code a66e5eef}. An HTTP server stands in for the other member. */
class EarlierReleaseTokenTest {
    private static final Pattern RAFT_INDEX = Pattern.compile("raftIndex: (\\d+)");

    @Test
    void aTokenNamesItsOwnEntryUntilTheLastMemberIsUpgraded(@TempDir Path directory) throws IOException {
        AtomicReference<Map<String, List<String>>> headers = new AtomicReference<>(Map.of());
        AtomicBoolean asked = new AtomicBoolean();
        HttpServer other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/quoin/hash", exchange -> {
            asked.compareAndSet(false, exchange.getRequestURI().getQuery() == null);
            exchange.getResponseHeaders().putAll(headers.get());
            exchange.sendResponseHeaders(400, -1);
            exchange.close();
        });
        other.start();
        try (Server server =
                        Server.startEmbedded(Server.Kind.QUOIN, Release.named("3.5"), directory, "--bcrypt-cost=4");
                Rpcs rpcs = new Rpcs(server)) {
            String url = "http://127.0.0.1:" + other.getAddress().getPort();
            rpcs.call("", "Cluster/MemberAdd", "peerURLs: '" + url + "' isLearner: true");
            rpcs.call("", "Auth/UserAdd", "name: 'root' password: 'r'");
            Await.until("a question before auth is enabled", asked::get);
            rpcs.call("", "Auth/UserDelete", "name: 'root'");
            rpcs.enable("r");
            Await.until("the earlier form", () -> entriesBeforeLogin(rpcs) == 0);

            HttpResponse<String> upgraded = Http.send("GET", server.peerUrl() + "/quoin/hash", "");
            assertThat(upgraded.statusCode()).isEqualTo(400);
            headers.set(Map.of("x-quoin-protocol", upgraded.headers().allValues("x-quoin-protocol")));
            Await.until("etcd's form", () -> entriesBeforeLogin(rpcs) == 1);
        } finally {
            other.stop(0);
        }
    }

    /** How far before a new login the entry is that its token names. The token must be valid. */
    private static long entriesBeforeLogin(Rpcs rpcs) {
        String token = rpcs.login("root", "r");
        Matcher last = RAFT_INDEX.matcher(rpcs.outcome(token, "Maintenance/Status", ""));
        assertThat(last.find()).isTrue();
        assertThat(rpcs.outcome(token, "KV/Range", "key: 'k'")).startsWith("OK");
        return Long.parseLong(last.group(1)) - Long.parseLong(token.substring(token.indexOf('.') + 1));
    }
}
