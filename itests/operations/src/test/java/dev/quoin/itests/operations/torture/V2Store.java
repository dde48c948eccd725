package dev.quoin.itests.operations.torture;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.history.Operation;
import dev.quoin.history.Response;
import dev.quoin.history.WatchLog;
import java.net.http.HttpResponse;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The v2 keys API. A lease is a key with a TTL, and a lock a key that is created only if it is absent. */
final class V2Store implements Store {
    /** The watched directory. */
    private static final String DATA = "data/";

    private static final int HISTORY_EVENTS = 1000;
    private static final AtomicLong IDS = new AtomicLong();

    private final V2Http http;
    private final String owner = IDS.incrementAndGet() + "-";
    private @Nullable String lockValue;

    V2Store(V2Http http) {
        this.http = http;
    }

    @Override
    public Response execute(Operation operation) throws Retry, InterruptedException {
        String path = "keys/" + DATA + operation.key();
        if (operation instanceof Operation.Put put) {
            return new Response.Written(modifiedIndex(http.send("PUT", path + "?value=" + put.value(), "", 200, 201)));
        } else if (operation instanceof Operation.Delete) {
            var response = http.send("DELETE", path, "", 200, 404);
            return new Response.Deleted(succeeded(response), modifiedIndex(response));
        } else if (operation instanceof Operation.CompareAndSet swap) {
            String condition = swap.expected() == null ? "&prevExist=false" : "&prevValue=" + swap.expected();
            var response = http.send("PUT", path + "?value=" + swap.value() + condition, "", 200, 201, 404, 412);
            return new Response.Compared(succeeded(response), modifiedIndex(response));
        }
        var response = http.send("GET", path + "?quorum=true", "", 200, 404);
        return new Response.Found(value(response), index(response));
    }

    private static boolean succeeded(HttpResponse<String> response) {
        return response.statusCode() < 300;
    }

    private static JsonObject node(HttpResponse<String> response) {
        return JsonParser.parseString(response.body()).getAsJsonObject().getAsJsonObject("node");
    }

    private static @Nullable String value(HttpResponse<String> response) {
        return succeeded(response) && node(response).has("value")
                ? node(response).get("value").getAsString()
                : null;
    }

    private static long modifiedIndex(HttpResponse<String> response) {
        return succeeded(response) ? node(response).get("modifiedIndex").getAsLong() : index(response);
    }

    private static long index(HttpResponse<String> response) {
        return response.headers()
                .firstValueAsLong("X-Etcd-Index")
                .orElseThrow(() ->
                        new AssertionError("no X-Etcd-Index in " + response.statusCode() + " " + response.body()));
    }

    @Override
    public long localRevision() throws Retry, InterruptedException {
        return index(http.send("GET", "keys/any", "", 404));
    }

    @Override
    public long watch(long revision, Consumer<WatchLog.Event> events, LongConsumer progress)
            throws Retry, InterruptedException {
        var response = http.await("keys/" + DATA + "?wait=true&recursive=true&waitIndex=" + revision);
        if (!succeeded(response)) {
            long forgotten = index(response) - HISTORY_EVENTS;
            if (forgotten < revision) {
                throw new AssertionError("a watch from " + revision + " was answered " + response.body());
            }
            return forgotten;
        } else if (response.body().isBlank()) {
            throw new Retry("the long poll ended without an event", true);
        }
        String key = node(response).get("key").getAsString().substring(DATA.length() + 1);
        events.accept(new WatchLog.Event(modifiedIndex(response), key, value(response)));
        return 0;
    }

    @Override
    public long grant() throws Retry, InterruptedException {
        long lease = IDS.incrementAndGet();
        http.send("PUT", "keys/leases/" + lease + "?value=alive&ttl=" + TTL_SECONDS, "", 201);
        return lease;
    }

    @Override
    public void keepAlive(long lease, Beat renewed) throws Retry, InterruptedException {
        String refresh = "keys/leases/" + lease + "?refresh=true&prevExist=true&ttl=" + TTL_SECONDS;
        while (succeeded(http.send("PUT", refresh, "", 200, 404))) {
            renewed.run();
        }
    }

    /** An earlier attempt that timed out may have created the key since. */
    @Override
    public void lock() throws Retry, InterruptedException {
        String value = owner + IDS.incrementAndGet();
        if (!succeeded(http.send("PUT", "keys/lock?prevExist=false&value=" + value, "", 201, 412))) {
            value = value(http.send("GET", "keys/lock?quorum=true", "", 200, 404));
        }
        if (value == null || !value.startsWith(owner)) {
            throw new Retry("the lock is taken", true);
        }
        lockValue = value;
    }

    @Override
    public void unlock() throws Retry, InterruptedException {
        if (lockValue != null) {
            http.send("DELETE", "keys/lock?prevValue=" + lockValue, "", 200, 404, 412);
            lockValue = null;
        }
    }

    @Override
    public String toString() {
        return "v2";
    }
}
