package dev.quoin.endpoint.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Random;

final class RequestParserTest {

    @Seeded
    void aQueryIsReadAsItWasWrittenAndADamagedTargetIsReadOrRefused(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            String value = new String(Fuzz.bytes(random, 8), ISO_8859_1);
            String target = (random.nextBoolean() ? "" : "http://[::1]:1") + "/v2/a%20b?wait&value="
                    + URLEncoder.encode(value, UTF_8);
            HttpRequest request = parse(target);
            assertThat(request.path()).isEqualTo("/v2/a b");
            assertThat(request.query()).isEqualTo(Map.of("wait", List.of(""), "value", List.of(value)));

            Fuzz.accepts(
                    Fuzz.mutate(random, target.getBytes(ISO_8859_1)),
                    IllegalArgumentException.class,
                    input -> parse(new String(input, ISO_8859_1)));
        }
    }

    private static HttpRequest parse(String target) {
        return RequestParser.head(
                RequestHead.of(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, target)),
                "client",
                "127.0.0.1:1",
                "");
    }
}
