package dev.quoin.compat.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Writers;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Writes new keys through every member, as a user with a password: plain keys, keys with a lease, and v2 keys. It renews the lease, and
 * remembers what was acknowledged. Each value is its key.
 */
final class UpgradeLoad implements AutoCloseable {
    static final String USER = "app";
    static final String PREFIX = "/app/";

    /** {@link #awaitMore} waits for as many writes as fit into this time. */
    private static final Duration STRETCH = Duration.ofMillis(2_250);

    private final long lease;
    private final Duration pause;
    private final Map<Server, String> tokens = new ConcurrentHashMap<>();
    private final List<Writers<Kind>> writers = new ArrayList<>();

    private enum Kind {
        PLAIN,
        LEASED,
        V2
    }

    UpgradeLoad(List<Server> members, long lease, Duration pause) {
        this.lease = lease;
        this.pause = pause;
        for (Server member : members) {
            for (Kind kind : Kind.values()) {
                String prefix = PREFIX + member.name() + "-" + kind + "-";
                writers.add(new Writers<>(prefix, 1, pause, (writer, key) -> write(member, kind, key)));
            }
        }
    }

    private Kind write(Server member, Kind kind, String key) throws IOException {
        switch (kind) {
            case PLAIN -> callAsUser(member, "kv/put", put(key, 0));
            case LEASED -> {
                callAsUser(member, "lease/keepalive", "{\"ID\":" + lease + "}");
                callAsUser(member, "kv/put", put(key, lease));
            }
            case V2 -> {
                String[] form = {"Content-Type", "application/x-www-form-urlencoded"};
                HttpResponse<String> response =
                        Http.send("PUT", member.endpoint() + "/v2/keys" + key, "value=" + key, form);
                if (response.statusCode() != 201) {
                    throw new IOException(response.body());
                }
            }
        }
        return kind;
    }

    /** Keeps its token for a member until a call fails. */
    private void callAsUser(Server member, String method, String json) throws IOException {
        try {
            String token = tokens.get(member);
            if (token == null) {
                token = login(member);
                tokens.put(member, token);
            }
            call(member, token, method, json);
        } catch (IOException e) {
            tokens.remove(member);
            throw e;
        }
    }

    /** Waits until every member has acknowledged more writes of each kind. */
    void awaitMore() {
        Map<Writers<Kind>, Integer> goals = new HashMap<>();
        writers.forEach(writer -> goals.put(writer, writer.acknowledged().size() + (int) STRETCH.dividedBy(pause)));
        goals.forEach((writer, goal) -> Await.until(
                Await.LIMIT, () -> "more writes; refusals: " + writer.refusals(), () -> writer.hasAcknowledged(goal)));
    }

    /** The v3 keys that are acknowledged so far. */
    Set<String> acknowledged() {
        return acknowledged(Kind.PLAIN, Kind.LEASED);
    }

    private Set<String> acknowledged(Kind... kinds) {
        return writers.stream()
                .flatMap(writer -> writer.acknowledged().entrySet().stream())
                .filter(entry -> List.of(kinds).contains(entry.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Asserts that a member has all that is acknowledged so far. */
    void assertStored(Server member) throws IOException {
        Set<String> expectedPlain = acknowledged(Kind.PLAIN);
        Set<String> expectedLeased = acknowledged(Kind.LEASED);
        Set<String> expectedV2 = acknowledged(Kind.V2);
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
        writers.forEach(Writers::close);
        writers.forEach(Writers::finish);
    }
}
