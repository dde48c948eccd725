package dev.quoin.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.common.browser.WebPages;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests without TLS, whose {@code Host} a reverse proxy has replaced by the member's address. */
class AccessRulesTest {
    private static final AccessRules CLIENTS = AccessRules.clients(List.of(), List.of(), List.of("http://own.test:1"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            passes | POST /v3/kv/put             | http://10.0.0.1:8080 | quoin-same-origin=yes
            passes | POST /v3/kv/put             | http://own.test      | quoin-same-origin=yes
            passes | GET /console/keys/page.js   | http://own.test:8080 | accept=*/*
            passes | GET /console/main.js        | http://page.test     | accept=*/*
            name   | POST /v3/kv/put             | http://page.test     | quoin-same-origin=yes
            origin | POST /v3/kv/put             | http://10.0.0.1:8080 | accept=*/*
            origin | POST /v3/kv/put             | null                 | quoin-same-origin=yes
            origin | OPTIONS /v3/kv/put          | http://10.0.0.1:8080 | access-control-request-headers=quoin-same-origin
            origin | GET /console/api/members    | http://own.test:8080 | accept=*/*
            origin | GET /console/../v2/keys/.js | http://own.test:8080 | accept=*/*
            origin | POST /console/main.js       | http://own.test:8080 | accept=*/*
            origin | GET /console/main.js        | http://own.test:8080 | sec-fetch-site=cross-site
            """)
    void aPageMustProveItsOriginAndUseAKnownName(String outcome, String line, String origin, String header) {
        assertThat(CLIENTS.pageRefusal(RequestHead.of(request(line, origin, header)), false)
                        .map(refusal -> refusal.cause().name().toLowerCase(Locale.ROOT))
                        .orElse("passes"))
                .isEqualTo(outcome);
    }

    /** A link or a frame has the Referer of any page, but cannot have the proof. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            passes | /console/api/members | http://own.test:8080/console/ | true
            passes | /console/            | ''                            | false
            passes | /console/style.css   | http://page.test/console/     | false
            name   | /console/api/members | http://page.test/own.test     | true
            proxy  | /console/api/members | ''                            | true
            proxy  | /v2/keys/pear        | http://10.0.0.1/              | false
            proxy  | /v2/keys/a.js        | ''                            | false
            proxy  | /debug/pprof/heap    | ''                            | false
            """)
    void aGetProvesItsNameByItsReferer(String outcome, String path, String referer, boolean proof) {
        HttpRequest request = get(HttpVersion.HTTP_1_0, path, "127.0.0.1:2379");
        request.headers().add("referer", referer).add(proof ? "quoin-same-origin" : "accept", "*/*");
        assertThat(CLIENTS.pageRefusal(RequestHead.of(request), false)
                        .map(refusal -> refusal.cause().name().toLowerCase(Locale.ROOT))
                        .orElse("passes"))
                .isEqualTo(outcome);
    }

    @ParameterizedTest
    @CsvSource({"store.test:2379, false", "store.test, false", "store.test:2381, true"})
    void theAdviceForANameLetsTheBrowserInAndLocksNoProgramOut(String host, boolean metrics) {
        RequestHead head = RequestHead.of(get(HttpVersion.HTTP_1_1, "/metrics", host));
        AccessRules before = metrics ? CLIENTS.forMetrics() : CLIENTS;
        WebPages.Refusal refusal = before.pageRefusal(head, false).orElseThrow();
        Matcher advice = Pattern.compile("add (http://\\S+:\\d+) to --cors").matcher(before.refusal(refusal));
        assertThat(advice.find()).as(before.refusal(refusal)).isTrue();

        AccessRules after = AccessRules.clients(List.of(advice.group(1)), List.of(), List.of());
        assertThat((metrics ? after.forMetrics() : after).pageRefusal(head, false))
                .isEmpty();
        assertThat(after.admitsHost("other.test:2379")).isTrue();
    }

    private static HttpRequest get(HttpVersion version, String path, String host) {
        HttpRequest request = new DefaultHttpRequest(version, HttpMethod.GET, path);
        request.headers().add("host", host).add("accept-language", "en");
        return request;
    }

    @Test
    void theProofOpensNeitherAPeerPortNorAMetricsPort() {
        HttpRequest request = request("POST /raft", "http://10.0.0.1:8080", "quoin-same-origin=yes");
        assertThat(AccessRules.PEERS.pageRefusal(RequestHead.of(request), false))
                .isPresent();
        assertThat(CLIENTS.forMetrics().pageRefusal(RequestHead.of(request), false))
                .isPresent();
    }

    private static HttpRequest request(String line, String origin, String header) {
        String[] words = line.split(" ", 2);
        String[] parts = header.split("=", 2);
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(words[0]), words[1]);
        request.headers().add("host", "127.0.0.1:2379").add("origin", origin).add(parts[0], parts[1]);
        return request;
    }
}
