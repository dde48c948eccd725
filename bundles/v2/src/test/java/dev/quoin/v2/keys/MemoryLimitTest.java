package dev.quoin.v2.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import dev.quoin.itests.support.fake.FakeResponder;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.store.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Waiting clients and responses against a small budget, and paths that reach the handler without being cleaned. */
class MemoryLimitTest {

    private final MemoryBudget budget = new MemoryBudget(6 * Waiters.WAITER_BYTES);
    private final List<Charge> requests = new ArrayList<>();
    private final Waiters waiters = new Waiters();
    private final List<Runnable> disconnects = new ArrayList<>();
    private final AtomicInteger cancelled = new AtomicInteger();

    @Test
    void refusesWaitersPastTheBudgetUntilOneLeaves() throws Exception {
        await();
        await();
        assertThatThrownBy(this::await).isInstanceOf(HttpError.class).hasMessageContaining("too many requests");
        disconnects.get(0).run();
        requests.get(0).close();
        await();
        waiters.close();
        assertThat(cancelled).hasValue(3);
        requests.forEach(Charge::close);
        assertThat(budget.used()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "/app/../secret, /1/secret, /secret",
        "/app/%2e%2e%2fsecret, /1/secret, /secret",
        "//app//./x/, /1/app/x, /app/x/",
        "/../../2/users/root, /1/2/users/root, /2/users/root",
        "/a+b%252F, /1/a+b%2F, /a+b%2F"
    })
    void checksTheKeyAsItIsStored(String sent, String stored, String checked) throws V2Exception {
        KeyRequest parsed = KeyRequest.parse(exchange("/v2/keys" + sent), () -> 0);
        assertThat(parsed.request().getPath()).isEqualTo(stored);
        assertThat(parsed.key()).isEqualTo(checked);
    }

    private void await() throws Exception {
        Request request = Request.newBuilder().setPath("/1/k").build();
        waiters.add(
                exchange("/v2/keys/k"),
                new Silent(),
                request,
                () -> CompletableFuture.completedFuture(true),
                index -> {});
    }

    private Exchange exchange(String target) {
        HttpRequest request = new HttpRequest("GET", target, Map.of(), Map.of(), new byte[0], "client", "", "");
        return new Exchange(request, new Connection(target));
    }

    /** A store in which nothing changes. */
    private final class Silent implements KeyStore {
        @Override
        public CompletableFuture<V2Event> execute(Request request) {
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<Optional<String>> value(String path) {
            return new CompletableFuture<>();
        }

        @Override
        public V2Watch watch(Request request, V2Watcher watcher, Runnable accountsChanged) {
            watcher.started(0);
            return cancelled::incrementAndGet;
        }
    }

    private final class Connection implements FakeResponder, HttpResponder.HttpBody {
        private final String target;

        Connection(String target) {
            this.target = target;
        }

        @Override
        public Charge memory() {
            Charge memory = budget.account().open(Charge.Kind.REQUEST);
            requests.add(memory);
            return memory;
        }

        @Override
        public String requestTarget() {
            return target;
        }

        @Override
        public void onDisconnect(Runnable task) {
            disconnects.add(task);
        }

        @Override
        public void respond(int status, Map<String, String> headers, byte[] body) {
            throw new AssertionError("a wait is streamed");
        }

        @Override
        public HttpResponder.HttpBody stream(int status, Map<String, String> headers) {
            return this;
        }

        @Override
        public boolean write(byte[] part) {
            return true;
        }

        @Override
        public void onWritable(Runnable task) {}

        @Override
        public boolean open() {
            return true;
        }

        @Override
        public void end() {}

        @Override
        public void execute(Runnable task) {
            task.run();
        }
    }
}
