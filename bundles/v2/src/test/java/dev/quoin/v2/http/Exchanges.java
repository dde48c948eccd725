package dev.quoin.v2.http;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.itests.support.fake.FakeResponder;
import java.util.List;
import java.util.Map;

/** Requests for tests of parsing, which must not be answered. */
public final class Exchanges {
    private Exchanges() {}

    public static Exchange ofForm(String method, String path, byte[] body) {
        Map<String, List<String>> headers = Map.of("content-type", List.of("application/x-www-form-urlencoded"));
        return new Exchange(
                new HttpRequest(method, path, Map.of(), headers, body, "client", "", ""), new FakeResponder() {
                    @Override
                    public void respond(int status, Map<String, String> sent, byte[] answer) {
                        throw new AssertionError("parsing answers nothing");
                    }

                    @Override
                    public HttpResponder.HttpBody stream(int status, Map<String, String> sent) {
                        throw new AssertionError("parsing answers nothing");
                    }
                });
    }
}
