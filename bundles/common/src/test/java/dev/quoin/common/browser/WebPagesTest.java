package dev.quoin.common.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WebPagesTest {
    private static final WebPages NAMED =
            new WebPages(Set.of("https://app.test:443", "http://proxy.test:81"), Set.of("Member.test"));

    /** The outcome is {@code passes}, or what the refusal blames. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Programs, under any name and through any proxy.
            passes | any.test:2379  | user-agent=curl/8.5.0
            passes | any.test       | user-agent=Mozilla/5.0 AppleWebKit/537.36 & accept-encoding=gzip, deflate
            passes | 127.0.0.1:2379 | :protocol=HTTP/1.0 & x-forwarded-for=192.0.2.7
            passes | any.test:2379  | accept-language=* & sec-fetch-mode=cors & :protocol=HTTP/1.0
            passes | any.test:2379  | :method=POST & user-agent=Mozilla/5.0 AppleWebKit/537.36 & accept-language=zh-CN
            passes | any.test:2379  | :method=PUT & accept-language=en,* & :protocol=HTTP/1.0
            passes | any.test:2379  | origin=http://any.test:2379 & sec-websocket-key=k
            passes | any.test:2379  | sec-websocket-key=k & accept-language=* & pragma=no-cache
            # Anybody may read the probes.
            passes | any.test:2379  | accept-language=en & :target=/version
            passes | any.test:2379  | accept-language=en & :target=/readyz/serializable_read?verbose & via=1.1 proxy
            # Pages of other origins.
            origin | 127.0.0.1:2379 | origin=https://page.test
            origin | 127.0.0.1:2379 | origin=null
            origin | 127.0.0.1:2379 | origin=http://127.0.0.1:8080
            origin | 127.0.0.1:2379 | origin=https://page.test & sec-websocket-key=k
            origin | 127.0.0.1:2379 | origin=https://app.test:8443
            origin | localhost:2379 | sec-fetch-site=same-site & sec-fetch-dest=script
            origin | localhost:2379 | sec-fetch-site=cross-site & sec-fetch-dest=iframe
            origin | localhost:2379 | sec-fetch-site=cross-site & sec-fetch-dest=document & origin=null
            # Pages under a rebound name.
            host   | page.test:2379 | origin=http://page.test:2379
            host   | page.test:2379 | origin=https://page.test:2379
            host   | page.test:2379 | accept-language=en
            host   | page.test:2379 | accept-language=en & :method=HEAD
            host   | page.test:2379 | accept-language= & user-agent=curl/8.5.0
            host   | page.test:2379 | accept-language=* & user-agent=node
            host   | page.test:2379 | accept-language=en & :target=/health/../v2/keys
            host   | page.test:2379 | accept-language=en & :target=/greeting?/version
            host   | page.test:2379 | origin=http://page.test:2379 & sec-websocket-key=k & pragma=no-cache
            host   | page.test:2379 | origin=http://page.test:2379 & sec-websocket-key=k & accept-language=en
            host   | page.test:2379 | origin=http://page.test:2379 & sec-fetch-mode=cors & :method=POST
            host   | 127.0.0.1.test | origin=http://127.0.0.1.test
            # A proxy may have replaced the name, and the page may have written the proxy's headers.
            proxy  | 127.0.0.1:2379 | accept-language=en & :protocol=HTTP/1.0
            proxy  | member.test:1  | accept-language=en & x-forwarded-for=192.0.2.7
            proxy  | 127.0.0.1:2379 | accept-language=en & x-forwarded-host=127.0.0.1:2379
            proxy  | app.test:2379  | accept-language=en & forwarded=host=app.test
            passes | proxy.test:81  | accept-language=en & :protocol=HTTP/1.0
            passes | member.test:1  | origin=http://member.test:1 & :method=POST & :protocol=HTTP/1.0
            # The port's own pages, and a link to them.
            passes | 10.0.0.1:2379  | origin=http://10.0.0.1:2379
            passes | 10.0.0.1:2379  | accept-language=en
            passes | [::1]:2379     | origin=http://[::1]:2379
            passes | localhost:2379 | origin=http://localhost:2379
            passes | localhost:2379 | sec-fetch-site=cross-site & sec-fetch-dest=document
            # Behind a proxy that ends TLS.
            passes | console.test   | origin=https://console.test & sec-fetch-site=same-origin
            # Named ones.
            passes | member.test:1  | origin=http://member.test:1
            passes | any.test:2379  | origin=https://app.test & sec-fetch-site=cross-site
            passes | app.test       | accept-language=en
            """)
    void withoutTls(String outcome, String host, String headers) {
        assertThat(outcome(NAMED, host, headers, false)).isEqualTo(outcome);
    }

    @Test
    void withTlsAnyNameIsThePortsOwnButAPageWithoutTlsIsForeign() {
        assertThat(outcome(WebPages.NONE, "any.test:1", "origin=https://any.test:1", true))
                .isEqualTo("passes");
        assertThat(outcome(WebPages.NONE, "any.test:1", "origin=http://any.test:1", true))
                .isEqualTo("origin");
        assertThat(outcome(WebPages.NONE, "any.test:1", "accept-language=en", true))
                .isEqualTo("passes");
        assertThat(outcome(WebPages.NONE, "any.test:1", "accept-language=en & :protocol=HTTP/1.0", true))
                .as("from a proxy that the browser may have reached without TLS")
                .isEqualTo("proxy");
    }

    @Test
    void aStarNamesAllOriginsOrAllHosts() {
        WebPages origins = new WebPages(Set.of("*"), Set.of());
        WebPages hosts = new WebPages(Set.of(), Set.of("*"));
        assertThat(outcome(origins, "any.test", "origin=null", false)).isEqualTo("passes");
        assertThat(outcome(hosts, "any.test", "origin=http://any.test", false)).isEqualTo("passes");
        assertThat(outcome(hosts, "any.test", "origin=http://page.test", false)).isEqualTo("origin");
    }

    private static String outcome(WebPages pages, String host, String headers, boolean secure) {
        Map<String, String> request = new HashMap<>(Map.of("host", host));
        for (String header : headers.split(" & ", -1)) {
            String[] parts = header.split("=", 2);
            request.put(parts[0], parts[1]);
        }
        return pages.refusal(new WebPages.Request(
                        request.getOrDefault(":method", "GET"),
                        request.getOrDefault(":target", "/v2/keys/pear"),
                        request.getOrDefault(":protocol", "HTTP/1.1"),
                        request::get,
                        secure))
                .map(refusal -> switch (refusal.cause()) {
                    case ORIGIN -> "origin";
                    case NAME -> "host";
                    case PROXY -> "proxy";
                })
                .orElse("passes");
    }
}
