package com.example.jsonfilter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.quoin.junit.Member;
import dev.quoin.junit.Quoin;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import org.junit.jupiter.api.Test;

@Quoin(bundles = "target/jsonfilter-1.0.0.jar", flags = "--required-filters=jsonfilter")
class JsonFilterIT {
    @Test
    void refusesOnlyWhatIsNotJson(Member member) throws Exception {
        assertEquals(200, put(member, "/config/a", "{}"));
        assertEquals(400, put(member, "/config/a", "{"));
    }

    private static int put(Member member, String key, String value) throws Exception {
        String body = "{\"key\": \"%s\", \"value\": \"%s\"}".formatted(base64(key), base64(value));
        HttpRequest request = HttpRequest.newBuilder(member.clientUrl().resolve("/v3/kv/put"))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
