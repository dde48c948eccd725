package dev.quoin.compat.v2;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.time.Duration;
import org.awaitility.Awaitility;

/** Requests to one server's v2 API, with credentials unless they are empty. */
record V2Client(int port, String credentials) {

    /** A whole response. */
    record Response(int status, long index, String body) {
        JsonObject json() {
            return JsonParser.parseString(body).getAsJsonObject();
        }
    }

    /** A client of a server whose cluster version is decided, which is the last write of a start. */
    static V2Client of(Server server) throws IOException {
        server.awaitAnswer("/version", "\"etcdcluster\":\"3.");
        return new V2Client(server.clientPort(), "");
    }

    V2Client as(String other) {
        return new V2Client(port, other);
    }

    Response send(String method, String target, String body) throws IOException {
        try (Call call = new Call(port, credentials, method, target, body)) {
            return new Response(call.status, call.index(), call.body());
        }
    }

    /** Sends a request that must succeed. */
    Response ok(String method, String target, String body) throws IOException {
        Response response = send(method, target, body);
        assertThat(response.status)
                .as("%s %s: %s", method, target, response.body)
                .isBetween(200, 204);
        return response;
    }

    Response get(String target) throws IOException {
        return ok("GET", target, "");
    }

    Call open(String target) throws IOException {
        return new Call(port, credentials, "GET", target, "");
    }

    /** All visible keys with their indexes and expirations, and the tree's index. */
    String tree() throws IOException {
        Response all = get("/v2/keys/?recursive=true&sorted=true&quorum=true");
        return all.index + " " + all.body.replaceAll(",\"ttl\":-?\\d+", "");
    }

    /** Waits until a page has this text. */
    void await(String target, String text) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(IOException.class)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(send("GET", target, "").body).contains(text));
    }
}
