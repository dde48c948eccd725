package dev.quoin.compat.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Writes new keys through every member, as a user with a password: plain keys, keys with a lease, and v2 keys. It renews the lease, and
 * remembers what was acknowledged. Each value is its key.
 */
final class UpgradeLoad implements AutoCloseable {
    static final String USER = "app";
    static final String PREFIX = "/app/";

    private static final int PAUSE_MILLIS = 10;

    private final long lease;
    private final Set<String> plain = ConcurrentHashMap.newKeySet();
    private final Set<String> leased = ConcurrentHashMap.newKeySet();
    private final Set<String> v2 = ConcurrentHashMap.newKeySet();
    private final Map<Server, AtomicInteger> rounds = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> writers = new ArrayList<>();
    private volatile boolean closed;

    UpgradeLoad(List<Server> members, long lease) {
        this.lease = lease;
        for (Server member : members) {
            AtomicInteger done = new AtomicInteger();
            rounds.put(member, done);
            writers.add(CompletableFuture.runAsync(() -> write(member, done), task -> new Thread(task).start()));
        }
    }

    private void write(Server member, AtomicInteger done) {
        String token = "";
        for (int i = 0; !closed; i++) {
            String key = PREFIX + member.name() + "-" + i;
            try {
                Await.millis(PAUSE_MILLIS);
                token = token.isEmpty() ? login(member) : token;
                call(member, token, "kv/put", put(key, 0));
                plain.add(key);
                call(member, token, "kv/put", put(key + "-leased", lease));
                leased.add(key + "-leased");
                call(member, token, "lease/keepalive", "{\"ID\":" + lease + "}");
                String[] form = {"Content-Type", "application/x-www-form-urlencoded"};
                if (Http.send("PUT", member.endpoint() + "/v2/keys" + key, "value=" + key, form)
                                .statusCode()
                        == 201) {
                    v2.add(key);
                    done.incrementAndGet();
                }
            } catch (IOException unacknowledged) {
                token = "";
            }
        }
    }

    /** Waits until every member has acknowledged more writes of each kind. */
    void awaitMore() {
        rounds.forEach((member, done) -> {
            int goal = done.get() + 30;
            member.await("writes through " + member.name(), () -> done.get() >= goal);
        });
    }

    /** The v3 keys that are acknowledged so far. */
    Set<String> acknowledged() {
        Set<String> all = new HashSet<>(plain);
        all.addAll(leased);
        return all;
    }

    /** Asserts that a member has all that is acknowledged so far. */
    void assertStored(Server member) throws IOException {
        Set<String> expectedPlain = Set.copyOf(plain);
        Set<String> expectedLeased = Set.copyOf(leased);
        Set<String> expectedV2 = Set.copyOf(v2);
        Set<String> foundPlain = new HashSet<>();
        Set<String> foundLeased = new HashSet<>();
        String range = "{\"key\":\"%s\",\"range_end\":\"%s\"}".formatted(encode(PREFIX), encode("/app0"));
        for (JsonElement element :
                call(member, login(member), "kv/range", range).getAsJsonArray("kvs")) {
            JsonObject pair = element.getAsJsonObject();
            assertThat(pair.get("value")).isEqualTo(pair.get("key"));
            boolean hasLease = pair.has("lease") && pair.get("lease").getAsLong() == lease;
            (hasLease ? foundLeased : foundPlain)
                    .add(new String(Base64.getDecoder().decode(pair.get("key").getAsString()), UTF_8));
        }
        Set<String> foundV2 = new HashSet<>();
        JsonParser.parseString(Http.get(member.endpoint() + "/v2/keys/app?quorum=true"))
                .getAsJsonObject()
                .getAsJsonObject("node")
                .getAsJsonArray("nodes")
                .forEach(node -> foundV2.add(node.getAsJsonObject().get("value").getAsString()));
        assertThat(expectedPlain).as("keys on %s", member).isNotEmpty().allMatch(foundPlain::contains);
        assertThat(expectedLeased).as("leased keys on %s", member).isNotEmpty().allMatch(foundLeased::contains);
        assertThat(expectedV2).as("v2 keys on %s", member).isNotEmpty().allMatch(foundV2::contains);
    }

    private static String login(Server member) throws IOException {
        return call(member, "", "auth/authenticate", "{\"name\":\"%1$s\",\"password\":\"%1$s\"}".formatted(USER))
                .get("token")
                .getAsString();
    }

    private static String put(String key, long lease) {
        return "{\"key\":\"%1$s\",\"value\":\"%1$s\",\"lease\":%2$d}".formatted(encode(key), lease);
    }

    private static JsonObject call(Server member, String token, String method, String json) throws IOException {
        String[] headers = token.isEmpty() ? new String[0] : new String[] {"Authorization", token};
        HttpResponse<String> response = Http.send("POST", member.endpoint() + "/v3/" + method, json, headers);
        if (response.statusCode() != 200) {
            throw new IOException(response.body());
        }
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    private static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    @Override
    public void close() {
        closed = true;
        writers.forEach(CompletableFuture::join);
    }
}
