package dev.quoin.compat.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Prepares and checks the console's data through a member's JSON gateway. Strings have one character for each byte. */
final class ConsoleData {

    private final Server member;
    private String token = "";

    ConsoleData(Server member) {
        this.member = member;
    }

    /** Adds root, and a reader of {@code /app/}. Both have the password "secret". */
    void enableAuth() throws Exception {
        for (String name : List.of("root", "reader")) {
            v3("auth/user/add", Map.of("name", name, "password", "secret"));
            v3("auth/role/add", Map.of("name", name));
            v3("auth/user/grant", Map.of("user", name, "role", name));
        }
        letReaderRead("/app/");
        v3("auth/enable", Map.of());
        logIn();
    }

    /** @param prefix ends with a slash */
    void letReaderRead(String prefix) throws Exception {
        Map<String, ?> range = Map.of("key", base64(prefix), "range_end", base64(prefix.replaceFirst("/$", "0")));
        v3("auth/role/grant", Map.<String, Object>of("name", "reader", "perm", range));
    }

    /** Grants a lease, and puts empty keys with it. */
    void lease(long id, String... keys) throws Exception {
        v3("lease/grant", Map.of("ID", id, "TTL", 3600));
        for (String key : keys) {
            v3("kv/put", Map.of("key", base64(key), "lease", id));
        }
    }

    /** Runs {@code quoin limit}, and waits until the member enforces another set of limits. */
    void limit(String... words) throws Exception {
        String before = limits();
        List<Object> command = new ArrayList<>(List.of(Distribution.program("quoin"), "limit"));
        command.addAll(List.of(words));
        command.addAll(List.of("--endpoints=" + member.endpoint(), "--user=root:secret"));
        Program.output(command.toArray());
        Browser.patiently().until(() -> !limits().equals(before));
    }

    private String limits() throws Exception {
        return Http.send("GET", member.endpoint() + "/quoin/limits", "", "Authorization", token)
                .body();
    }

    void logIn() throws Exception {
        token = tokenOf("root");
    }

    static String base64(String bytes) {
        return Base64.getEncoder().encodeToString(bytes.getBytes(ISO_8859_1));
    }

    void put(String key, String value) throws Exception {
        v3("kv/put", Map.of("key", base64(key), "value", base64(value)));
    }

    void putEmptyKeys(String prefix, int count) throws Exception {
        for (int first = 0; first < count; first += 128) {
            List<?> puts = IntStream.range(first, Math.min(count, first + 128))
                    .mapToObj(i -> Map.of("request_put", Map.of("key", base64(prefix + i))))
                    .toList();
            v3("kv/txn", Map.of("success", puts));
        }
    }

    String get(String key) throws Exception {
        return new String(
                Base64.getDecoder().decode(find(key).orElseThrow().get("value").getAsString()), ISO_8859_1);
    }

    Optional<JsonObject> find(String key) throws Exception {
        return Optional.ofNullable(v3("kv/range", Map.of("key", base64(key))).getAsJsonArray("kvs"))
                .map(found -> found.get(0).getAsJsonObject());
    }

    /** The answer to a read of {@code /app/key} with another token. */
    HttpResponse<String> readWith(String other) throws Exception {
        String body = new Gson().toJson(Map.of("key", base64("/app/key")));
        return Http.send("POST", member.endpoint() + "/v3/kv/range", body, "Authorization", other);
    }

    String tokenOf(String name) throws Exception {
        return v3("auth/authenticate", Map.of("name", name, "password", "secret"))
                .get("token")
                .getAsString();
    }

    JsonObject v3(String path, Map<String, ?> body) throws Exception {
        HttpResponse<String> response =
                Http.send("POST", member.endpoint() + "/v3/" + path, new Gson().toJson(body), "Authorization", token);
        assertThat(response.statusCode()).as(response::body).isEqualTo(200);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }
}
