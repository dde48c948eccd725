package dev.quoin.compat.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What programs and a page in Chromium can do with a member that has no authentication, directly and through nginx with its default
 * settings. In these clients, every name under {@code .test} leads to loopback.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ForeignPageTest {
    private static final String PUT = "{\"key\":\"cGx1bQ==\"}";
    private static final String READ = "{\"key\":\"cGVhcg==\"}";
    private static final String GREEN = "Z3JlZW4=";
    private static final String BLOCKED = "blocked";
    private static final Map<String, String> AS_CONSOLE = Map.of("Quoin-Same-Origin", "yes");
    private static final Map<String, String> AS_PROGRAM = Map.of(
            "User-Agent",
            "curl/8.5.0",
            "Accept-Language",
            "",
            "Sec-Fetch-Mode",
            "cors",
            "X-Forwarded-Host",
            "127.0.0.1");

    private final int metricsPort = Ports.free();
    private final int proxyPort = Ports.free();
    private Program proxy;
    private Server member;
    private HttpServer site;
    private Browser browser;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext("/", exchange -> {
            try (exchange) {
                byte[] page = "<!doctype html><title>A site</title>".getBytes(UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "text/html");
                exchange.sendResponseHeaders(200, page.length);
                exchange.getResponseBody().write(page);
            }
        });
        site.start();
        member = Server.of(Server.Kind.QUOIN, directory.resolve("data")).embedded();
        member.flags(
                        "--enable-console",
                        "--enable-v2",
                        "--enable-pprof",
                        "--cors=" + site("friend.test"),
                        "--advertise-client-urls=http://member.test:" + member.clientPort(),
                        "--listen-metrics-urls=http://127.0.0.1:" + metricsPort)
                .startReady();
        Http.send("POST", member.endpoint() + "/v3/kv/put", "{\"key\":\"cGVhcg==\",\"value\":\"" + GREEN + "\"}");
        Http.send("PUT", member.endpoint() + "/v2/keys/pear?value=green", "");
        proxy = ReverseProxy.NGINX.start(directory, proxyPort, member);
        proxy.await("an answer", () -> Http.succeeds("http://127.0.0.1:" + proxyPort + "/version"));
        browser = new Browser(directory);
    }

    @AfterEach
    void nothingWasWritten() throws IOException {
        assertThat(Http.send("POST", member.endpoint() + "/v3/kv/range", PUT).body())
                .contains("header")
                .doesNotContain("kvs");
        assertThat(Http.get(member.endpoint() + "/v2/keys")).contains("pear").doesNotContain("plum");
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.close();
        }
        if (proxy != null) {
            proxy.close();
        }
        member.close();
        site.stop(0);
    }

    @ParameterizedTest
    @EnumSource
    void aProgramWritesAndReadsUnderANameThatIsNotAdvertised(HttpProgram program) throws Exception {
        for (boolean proxied : List.of(false, true)) {
            String url = url(HttpProgram.NAME, proxied);
            assertThat(program.send(List.of(
                            List.of("GET", url + "/health", ""),
                            List.of("POST", url + "/v3/kv/put", "{\"key\":\"Zmln\"}"),
                            List.of("POST", url + "/v3/kv/range", READ),
                            List.of("PUT", url + "/v2/keys/fig?value=ripe", ""),
                            List.of("GET", url + "/v2/keys/pear", ""))))
                    .as(url)
                    .satisfiesExactly(
                            health -> assertThat(health).startsWith("200 "),
                            put -> assertThat(put).startsWith("200 ").contains("revision"),
                            range -> assertThat(range).startsWith("200 ").contains(GREEN),
                            putV2 -> assertThat(putV2).matches("20[01] .*ripe.*"),
                            getV2 -> assertThat(getV2).startsWith("200 ").contains("green"));
        }
    }

    @Test
    void nodeOpensAWebSocketUnderANameThatIsNotAdvertised() throws Exception {
        String url = "ws://" + HttpProgram.NAME + ":" + member.clientPort() + "/v3/kv/range";
        assertThat(HttpProgram.NODE.send(List.of(List.of("GET", url, READ))))
                .singleElement()
                .asString()
                .contains(GREEN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPageOfAnotherSiteOrPortNeitherReadsNorWrites(boolean proxied) throws Exception {
        for (String host : List.of("page.test", "127.0.0.1")) {
            browser.open(site(host));
            for (String url : List.of(url("127.0.0.1", proxied), url(HttpProgram.NAME, proxied))) {
                assertThat(fetch(url + "/v3/kv/range", READ, "cors")).isEqualTo(BLOCKED);
                assertThat(fetch(url + "/v2/keys/pear", "", "cors")).isEqualTo(BLOCKED);
                assertThat(fetch(url + "/v3/kv/put", PUT, "cors", AS_CONSOLE)).isEqualTo(BLOCKED);
                fetch(url + "/v3/kv/put", PUT, "no-cors");
                fetch(url + "/v2/keys/plum?value=blue", "x", "no-cors");
            }
            assertThat(webSocket("127.0.0.1")).isEqualTo(BLOCKED);
            // Without TLS the browser does not say whose request this is. The page must not even see the status.
            assertThat(fetch(url("member.test", false) + "/v2/keys/pear", "", "no-cors"))
                    .isEqualTo(BLOCKED);
        }
    }

    @Test
    void aSandboxedFrameWithoutAnOriginDoesNotWrite() throws Exception {
        browser.open(site("page.test"));
        browser.script("""
                const frame = Object.assign(document.createElement('iframe'), {sandbox: 'allow-scripts'});
                frame.srcdoc = `<script>fetch('${arguments[0]}', {method: 'POST', mode: 'no-cors', body: '${arguments[1]}'})
                    .catch(() => {}).then(() => parent.postMessage('sent', '*'))</script>`;
                document.body.append(frame);
                return new Promise(done => addEventListener('message', () => done()));
                """, member.endpoint() + "/v3/kv/put", PUT);
    }

    /** The scripts run in a page of the member, which has the origin that a site's page has after its name was rebound. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPageUnderAReboundNameNeitherReadsNorWrites(boolean proxied) throws Exception {
        browser.open(url("page.test", proxied) + "/version");
        for (Map<String, String> headers : List.of(Map.<String, String>of(), AS_CONSOLE, AS_PROGRAM)) {
            for (String path : List.of("/v2/keys/pear", "/console/api/members", "/debug/pprof/", "/metrics")) {
                assertThat(fetch(path, "", "same-origin", headers))
                        .as("%s with %s", path, headers)
                        .startsWith("403 ");
            }
            assertThat(fetch("/v3/kv/range", READ, "same-origin", headers)).startsWith("403 ");
            assertThat(fetch("/v3/kv/put", PUT, "same-origin", headers)).startsWith("403 ");
        }
        assertThat(webSocket("page.test")).isEqualTo(BLOCKED);
    }

    @Test
    void aPageUnderAReboundNameReadsNoOtherPort() throws Exception {
        browser.open("http://page.test:" + metricsPort + "/");
        assertThat(fetch("/metrics", "", "same-origin")).startsWith("403 ");
        browser.open("http://page.test:" + URI.create(member.peerUrl()).getPort() + "/");
        assertThat(fetch("/members", "", "same-origin")).startsWith("403 ");
    }

    @Test
    void aPageThatCorsNamesReads() throws Exception {
        browser.open(site("friend.test"));
        assertThat(fetch(member.endpoint() + "/v3/kv/range", READ, "cors")).contains(GREEN);
        assertThat(webSocket("127.0.0.1")).isEqualTo("open");
        assertThat(fetch(member.peerUrl() + "/members", "", "cors")).isEqualTo(BLOCKED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theConsoleWorksUnderTheAddressAndTheAdvertisedName(boolean proxied) throws Exception {
        for (String host : List.of("127.0.0.1", "member.test")) {
            browser.open(url(host, proxied) + "/console/#keys?key=pear");
            browser.awaitText("main", "green");
            assertThat(fetch("/v3/kv/put", "{\"key\":\"Zmln\"}", "cors", AS_CONSOLE))
                    .startsWith("200 ");
            browser.click("Cluster");
            browser.awaitText("main", "Healthy.");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void underAnUnknownNameTheConsoleSaysWhatToDo(boolean proxied) throws Exception {
        browser.open(url("page.test", proxied) + "/console/#keys");
        browser.awaitText("body", "add " + url("page.test", proxied) + " to --cors");
        assertThat(browser.text("body")).doesNotContain("pear", "Log in as");
    }

    private String url(String host, boolean proxied) {
        return "http://" + host + ":" + (proxied ? proxyPort : member.clientPort());
    }

    private String site(String host) {
        return "http://" + host + ":" + site.getAddress().getPort();
    }

    private String fetch(String url, String body, String mode) throws Exception {
        return fetch(url, body, mode, Map.of());
    }

    /** Returns the status and the body, as far as the page sees them. An empty body makes it a GET. */
    private String fetch(String url, String body, String mode, Map<String, String> headers) throws Exception {
        return browser.script("""
                const [url, body, mode, headers, blocked] = arguments;
                return fetch(url, body ? {method: 'POST', body, mode, headers} : {mode, headers})
                    .then(async answer => answer.status + ' ' + await answer.text(), () => blocked);
                """, url, body, mode, headers, BLOCKED).getAsString();
    }

    private String webSocket(String host) throws Exception {
        return browser.script("""
                const socket = new WebSocket(arguments[0]);
                return new Promise(done => {
                    socket.onopen = () => done('open');
                    socket.onerror = () => done(arguments[1]);
                }).finally(() => socket.close());
                """, "ws://" + host + ":" + member.clientPort() + "/v3/watch", BLOCKED)
                .getAsString();
    }
}
