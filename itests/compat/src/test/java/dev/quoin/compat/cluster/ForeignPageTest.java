package dev.quoin.compat.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What a page in Chromium can do with a member that has no authentication. Every name under {@code .test} leads to loopback. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ForeignPageTest {
    private static final String PUT = "{\"key\":\"cGx1bQ==\"}";
    private static final String READ = "{\"key\":\"cGVhcg==\"}";
    private static final String GREEN = "Z3JlZW4=";
    private static final String BLOCKED = "blocked";

    private final int metricsPort = Ports.free();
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
                        "--cors=" + site("friend.test"),
                        "--advertise-client-urls=http://member.test:" + member.clientPort(),
                        "--listen-metrics-urls=http://127.0.0.1:" + metricsPort)
                .startReady();
        Http.send("POST", member.endpoint() + "/v3/kv/put", "{\"key\":\"cGVhcg==\",\"value\":\"" + GREEN + "\"}");
        Http.send("PUT", member.endpoint() + "/v2/keys/pear?value=green", "");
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
        member.close();
        site.stop(0);
    }

    @Test
    void aPageOfAnotherSiteOrPortNeitherReadsNorWrites() throws Exception {
        String v3 = member.endpoint() + "/v3/";
        for (String host : List.of("page.test", "127.0.0.1")) {
            browser.open(site(host));
            assertThat(fetch(v3 + "kv/range", READ, "cors")).isEqualTo(BLOCKED);
            assertThat(fetch(member.endpoint() + "/v2/keys/pear", "", "cors")).isEqualTo(BLOCKED);
            assertThat(webSocket("127.0.0.1")).isEqualTo(BLOCKED);
            fetch(v3 + "kv/put", PUT, "no-cors");
            fetch(member.endpoint() + "/v2/keys/plum?value=blue", "x", "no-cors");
            // Without TLS the browser does not say whose request this is. The page must not even see the status.
            assertThat(fetch("http://member.test:" + member.clientPort() + "/v2/keys/pear", "", "no-cors"))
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

    /** The scripts run in the member's error page, which has the origin that a site's page has after its name was rebound. */
    @Test
    void aPageUnderAReboundNameNeitherReadsNorWritesOnAnyPort() throws Exception {
        browser.open("http://page.test:" + member.clientPort() + "/");
        assertThat(fetch("/v3/kv/range", READ, "same-origin")).startsWith("403 ");
        assertThat(fetch("/v3/kv/put", PUT, "same-origin")).startsWith("403 ");
        assertThat(fetch("/v2/keys/pear", "", "same-origin")).startsWith("403 ").contains("--host-whitelist");
        assertThat(fetch("/console/api/members", "", "same-origin")).startsWith("403 ");
        assertThat(webSocket("page.test")).isEqualTo(BLOCKED);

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

    @Test
    void theConsoleWorksUnderTheAddressAndTheAdvertisedName() throws Exception {
        for (String host : List.of("127.0.0.1", "member.test")) {
            browser.open("http://" + host + ":" + member.clientPort() + "/console/#keys?key=pear");
            browser.awaitText("main", "green");
            assertThat(fetch("/v3/kv/put", "{\"key\":\"Zmln\"}", "cors")).startsWith("200 ");
        }
    }

    private String site(String host) {
        return "http://" + host + ":" + site.getAddress().getPort();
    }

    /** Returns the status and the body, as far as the page sees them. An empty body makes it a GET. */
    private String fetch(String url, String body, String mode) throws Exception {
        return browser.script("""
                const [url, body, mode, blocked] = arguments;
                return fetch(url, body ? {method: 'POST', body, mode} : {mode})
                    .then(async answer => answer.status + ' ' + await answer.text(), () => blocked);
                """, url, body, mode, BLOCKED).getAsString();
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
