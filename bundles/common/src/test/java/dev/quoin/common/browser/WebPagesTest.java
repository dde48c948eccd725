package dev.quoin.common.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WebPagesTest {
    private static final WebPages NAMED = new WebPages(Set.of("https://app.test:443"), Set.of("Member.test"));

    /** The outcome is {@code passes}, or what the refusal blames. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Programs, under any name.
            passes | any.test:2379  | user-agent=curl/8.5.0
            passes | any.test       | user-agent=kube-probe/1.31 & accept-encoding=gzip
            passes | any.test:2379  | user-agent=python-requests/2.32 & accept-encoding=gzip, deflate
            passes | any.test:2379  | user-agent=Mozilla/5.0 (Windows NT; en-US) WindowsPowerShell/5.1
            passes | any.test:2379  | user-agent=node & accept-language=* & sec-fetch-mode=cors & accept-encoding=gzip, deflate
            passes | any.test:2379  | user-agent=Deno/2.1 & accept-language=* & accept-encoding=gzip,br
            passes | any.test:2379  | origin=http://any.test:2379 & sec-websocket-key=k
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
            host   | page.test:2379 | user-agent=Mozilla/5.0 AppleWebKit/537.36
            host   | page.test:2379 | user-agent=Mozilla/5.0 Gecko/20100101 & origin=http://page.test:2379 & sec-websocket-key=k
            host   | page.test:2379 | user-agent=curl/8.5.0 & accept-language= & accept-encoding=gzip, deflate
            host   | page.test:2379 | user-agent=curl/8.5.0 & accept-language=* & accept-encoding=identity
            host   | 127.0.0.1.test | origin=http://127.0.0.1.test
            # The port's own pages, and a link to them.
            passes | 10.0.0.1:2379  | origin=http://10.0.0.1:2379
            passes | [::1]:2379     | origin=http://[::1]:2379
            passes | localhost:2379 | origin=http://localhost:2379
            passes | localhost:2379 | sec-fetch-site=cross-site & sec-fetch-dest=document
            # Behind a proxy that ends TLS.
            passes | console.test   | origin=https://console.test & sec-fetch-site=same-origin
            # Named ones.
            passes | member.test:1  | origin=http://member.test:1
            passes | any.test:2379  | origin=https://app.test & sec-fetch-site=cross-site
            passes | app.test       | user-agent=Mozilla/5.0 AppleWebKit/537.36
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
        return pages.refusal(request::get, secure)
                .map(refusal -> refusal.rebound() ? "host" : "origin")
                .orElse("passes");
    }
}
