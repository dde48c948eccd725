package dev.quoin.profiling;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.itests.support.fake.FakeResponder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class PprofTest {
    private final Pprof pprof = new Pprof();

    @AfterEach
    void close() {
        pprof.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "601", "1.5", "01", "99999999999"})
    void refusesADurationOutOfRange(String seconds) throws Exception {
        assertThat(get("profile", "seconds", seconds).answer.get()).startsWith("400 \"seconds\" must be");
    }

    @Test
    void servesThreadsAsTextOnlyWithDebug() throws Exception {
        assertThat(get("goroutine", "debug", "1").answer.get())
                .startsWith("200 ")
                .contains("PprofTest.servesThreads");
        assertThat(get("goroutine", "debug", "0").answer.get()).as("gzip").startsWith("200 \u001f\u008b");
        assertThat(get("cmdline", "debug", "1").answer.get()).isEqualTo("404 Unknown profile\n");
    }

    @Test
    void takesFourProfilesAtOnceAndEndsThoseWhoseClientHasGoneOrOnClose() throws Exception {
        List<Response> running = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            running.add(get("mutex", "seconds", "600"));
        }
        assertThat(get("", "debug", "1").answer.get()).startsWith("429 ");

        running.get(0).disconnect.run();
        assertThat(running.get(0).answer.get()).startsWith("503 ");
        assertThat(get("", "debug", "1").answer.get()).startsWith("200 <!DOCTYPE html>");

        pprof.close();
        for (Response response : running) {
            assertThat(response.answer.get()).startsWith("5");
        }
        assertThat(get("", "debug", "1").answer.get()).startsWith("503 ");
    }

    private Response get(String page, String parameter, String value) {
        Response response = new Response();
        pprof.serve(
                new HttpRequest(
                        "GET", Pprof.PATH + page, Map.of(parameter, List.of(value)), Map.of(), new byte[0], "", "", ""),
                response);
        return response;
    }

    private static final class Response implements FakeResponder {
        final CompletableFuture<String> answer = new CompletableFuture<>();
        Runnable disconnect;

        @Override
        public void respond(int status, Map<String, String> headers, byte[] body) {
            answer.complete(status + " " + new String(body, ISO_8859_1));
        }

        @Override
        public HttpBody stream(int status, Map<String, String> headers) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void onDisconnect(Runnable task) {
            disconnect = task;
        }
    }
}
