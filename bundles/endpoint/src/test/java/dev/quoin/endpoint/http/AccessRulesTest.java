package dev.quoin.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.util.List;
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
            host   | POST /v3/kv/put             | http://page.test     | quoin-same-origin=yes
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
                        .map(refusal -> refusal.rebound() ? "host" : "origin")
                        .orElse("passes"))
                .isEqualTo(outcome);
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
