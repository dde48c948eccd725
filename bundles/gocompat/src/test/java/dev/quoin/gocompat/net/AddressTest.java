package dev.quoin.gocompat.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.quoin.itests.support.ConnectProxy;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressTest {
    @ParameterizedTest
    @CsvSource({
        "shop_etcd_1:2379, http://shop_etcd_1:2379",
        "HTTPS://1a.2b.:02379/, https://1a.2b.:2379",
        "http://user:p@ss@a:1/path?x#y, http://a:1",
        "http://a:1?x=/, http://a:1",
        "http://a:, http://a",
        "http://:2379, http://127.0.0.1:2379",
        "http://[fe80::1%25eth0]:1, http://[fe80::1%eth0]:1",
        "[fe80::1%eth0]:1, http://[fe80::1%eth0]:1",
        "unix:relative.sock, unix://relative.sock",
        "unixs:///run/etcd.sock, unixs:///run/etcd.sock"
    })
    void readsWhatGoDials(String given, String url) throws URISyntaxException {
        assertThat(Address.parse(given, "http")).hasToString(url);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "http://", "ftp://a:1", "::1:2379", "a:65536", "a:no-such-service", "a b:1"})
    void refuses(String given) {
        assertThatThrownBy(() -> Address.parse(given, "http")).isInstanceOf(URISyntaxException.class);
    }

    @Seeded
    void aDamagedAddressIsReadOrRefused(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 50; round++) {
            String text = new String(Fuzz.mutate(random, "https://u:p@[fe80::1%251]:2379/v2".getBytes(UTF_8)), UTF_8);
            try {
                assertThat(Address.parse(text, "http").port()).isBetween(-1, 65_535);
            } catch (URISyntaxException e) {
                assertThat(e.getReason()).isNotBlank();
            }
        }
    }

    @Test
    void anHttpRequestReachesAnyNameThroughTheProxy() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/page", exchange -> exchange.sendResponseHeaders(204, -1));
        server.start();
        try (ConnectProxy proxy = new ConnectProxy()) {
            String url = "http://shop_etcd_1:" + server.getAddress().getPort() + "/page";
            assertThat(HttpConnections.open(url, new ProxyRules(Map.of("http_proxy", proxy.url("u:p"))))
                            .getResponseCode())
                    .isEqualTo(204);
        } finally {
            server.stop(0);
        }
    }
}
