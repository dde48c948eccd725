package dev.quoin.ctl.local;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** What a member tells over HTTP: {@code /health}, {@code /version} and {@code /metrics}, and {@code /members} to its peers. */
final class MemberPages {

    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);
    private static final int HEX = 16;

    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(ANSWER_MAX).build();

    /** The member's state now; what it does not tell is left out. */
    StateTable.Row row(LocalMember member) throws InterruptedException {
        Integer ended = member.ended();
        if (ended != null) {
            return new StateTable.Row(
                    member.name(), "", member.clientUrl(), member.peerUrl(), "", "", "exited with " + ended);
        }
        boolean serving =
                field(parsed(text(member.clientUrl() + "/health")), "health").equals("true");
        return new StateTable.Row(
                member.name(),
                id(text(member.peerUrl() + "/members"), member.peerUrl()),
                member.clientUrl(),
                member.peerUrl(),
                version(text(member.clientUrl() + "/version")),
                leads(text(member.clientUrl() + "/metrics")) ? "leader" : "",
                serving ? "serving" : "not serving");
    }

    /** A page, or the empty string where it cannot be had. */
    private String text(String url) throws InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(url)).timeout(ANSWER_MAX).build();
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200 ? response.body() : "";
        } catch (IOException e) {
            return "";
        }
    }

    static boolean leads(String metrics) {
        return metrics.lines().anyMatch("etcd_server_is_leader 1"::equals);
    }

    static String version(String json) {
        return field(parsed(json), "etcdserver");
    }

    /** The hexadecimal ID of the member that has a peer URL. */
    static String id(String json, String peerUrl) {
        if (parsed(json) instanceof JsonArray members) {
            for (JsonElement member : members) {
                if (member instanceof JsonObject fields
                        && fields.get("peerURLs") instanceof JsonArray urls
                        && urls.contains(new JsonPrimitive(peerUrl))) {
                    return new BigInteger(field(member, "id")).toString(HEX);
                }
            }
        }
        return "";
    }

    private static String field(JsonElement json, String name) {
        return json instanceof JsonObject object && object.get(name) instanceof JsonPrimitive value
                ? value.getAsString()
                : "";
    }

    /** Another program on the port may answer with anything. */
    private static JsonElement parsed(String json) {
        try {
            return JsonParser.parseString(json);
        } catch (JsonParseException e) {
            return JsonNull.INSTANCE;
        }
    }
}
