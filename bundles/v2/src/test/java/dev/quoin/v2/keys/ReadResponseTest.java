package dev.quoin.v2.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.itests.support.fake.FakeResponder;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.store.KeyStore;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The response to a read, with and without room in the budget. */
class ReadResponseTest {
    private static final int LARGE = 1_000_000;
    private static final int SMALL_BUDGET = 100_000;

    @ParameterizedTest
    @CsvSource({"0, 1", "0, 65000", "0, 66000", "0, 1000000", "1, 1000000", "500, 1", "5000, 1", "3, 40000"})
    void isWholeAtEverySize(int children, int valueLength) {
        V2Event event = read(children, valueLength);
        Response response = respond(event, 100 * LARGE);

        assertThat(response.status).isEqualTo(200);
        assertThat(response.ended).isTrue();
        assertThat(response.body.toByteArray()).isEqualTo(EventEncoder.encode(event));
    }

    @Test
    void aSmallOneNeedsNoReservation() {
        assertThat(respond(read(10, 1000), SMALL_BUDGET).status).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"0", "1"})
    void aLargeOneIsPutOffBeforeItIsEncoded(int children) {
        V2Event event = read(children, LARGE);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // The first call loads classes.
        respond(event, SMALL_BUDGET);

        long before = threads.getCurrentThreadAllocatedBytes();
        Response response = respond(event, SMALL_BUDGET);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isBetween(1L, LARGE / 2L);
        assertThat(response.status).isZero();
    }

    @ParameterizedTest
    @CsvSource({"x, 20000, 200", "x, 40000, 0", "<, 10000, 0", "<, 65000, 0"})
    void onlyALargeOneIsPutOffWhileOtherResponsesHoldTheMemory(String character, int count, int status) {
        V2Node node = new V2Node("/1/k", character.repeat(count), false, 0, 0, List.of(), 1, 1);
        MemoryBudget budget = new MemoryBudget(LARGE);
        for (int i = 0; i < 8; i++) {
            budget.account().open(Charge.Kind.RESPONSE).add(LARGE / 10);
        }

        assertThat(respond(new V2Event("get", node, null, false, 1), budget).status)
                .isEqualTo(status);
    }

    @Test
    void aListingWhoseValuesFollowInBatchesIsTheSame() {
        String value = "x".repeat(50_000);
        Queue<List<String>> batches = new ArrayDeque<>(List.of(List.of(value), Collections.nCopies(4, value)));
        KeyStore.Values values = new KeyStore.Values() {
            @Override
            public boolean hasNext() {
                return !batches.isEmpty();
            }

            @Override
            public CompletableFuture<List<String>> next() {
                return CompletableFuture.completedFuture(batches.remove());
            }
        };
        Response response = new Response(new MemoryBudget(LARGE));
        HttpRequest request = new HttpRequest("GET", "/v2/keys/d", Map.of(), Map.of(), new byte[0], "client", "", "");

        assertThat(KeysHandler.respond(new Exchange(request, response), new KeyStore.Result(read(5, 0), values), false))
                .isTrue();

        assertThat(response.ended).isTrue();
        assertThat(response.body.toByteArray()).isEqualTo(EventEncoder.encode(read(5, 50_000)));
    }

    /** One key, or a directory of so many. */
    private static V2Event read(int children, int valueLength) {
        V2Node leaf = new V2Node("/1/d/k", "x".repeat(valueLength), false, 0, 0, List.of(), 1, 1);
        V2Node directory = new V2Node("/1/d", null, true, 0, 0, Collections.nCopies(children, leaf), 1, 1);
        return new V2Event("get", children == 0 ? leaf : directory, null, false, 1);
    }

    private static Response respond(V2Event event, long budgetBytes) {
        return respond(event, new MemoryBudget(budgetBytes));
    }

    private static Response respond(V2Event event, MemoryBudget budget) {
        Response response = new Response(budget);
        HttpRequest request = new HttpRequest("GET", "/v2/keys/d", Map.of(), Map.of(), new byte[0], "client", "", "");
        boolean sent = KeysHandler.respond(new Exchange(request, response), new KeyStore.Result(event, null), false);
        assertThat(sent).isEqualTo(response.status != 0);
        return response;
    }

    private static final class Response implements FakeResponder, HttpResponder.HttpBody {
        private final MemoryBudget budget;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private int status;
        private boolean ended;

        Response(MemoryBudget budget) {
            this.budget = budget;
        }

        @Override
        public Charge memory() {
            return budget.account().open(Charge.Kind.REQUEST);
        }

        @Override
        public void respond(int code, Map<String, String> headers, byte[] bytes) {
            stream(code, headers).write(bytes);
            end();
        }

        @Override
        public HttpResponder.HttpBody stream(int code, Map<String, String> headers) {
            status = code;
            return this;
        }

        @Override
        public boolean write(byte[] part) {
            body.writeBytes(part);
            return true;
        }

        @Override
        public void onWritable(Runnable task) {
            task.run();
        }

        @Override
        public boolean open() {
            return !ended;
        }

        @Override
        public void end() {
            ended = true;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }
    }
}
