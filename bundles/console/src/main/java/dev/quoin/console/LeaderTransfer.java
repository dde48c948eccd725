package dev.quoin.console;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.quoin.api.server.Caller;
import dev.quoin.os.ShellWords;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Forwards {@code MoveLeader} to the leader's JSON gateway: only the leader accepts it, and the page may only talk to its own
 * origin. The leader authorizes the caller's token. {@code Forwarded} keeps it from taking this member's certificate for a user.
 */
final class LeaderTransfer {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** @param secure whether the caller's token came over TLS; it is then not sent on in the clear */
    record Request(Caller caller, boolean secure, boolean authenticated, String target) {}

    private final MemberCalls calls;

    LeaderTransfer(MemberCalls calls) {
        this.calls = calls;
    }

    /** Blocks until the leader has answered or timed out. */
    Response forward(Request request, long leaderId, MemberListResponse list) throws InterruptedException {
        Optional<Member> target = find(list, request.target());
        Optional<Member> leader = find(list, Long.toHexString(leaderId));
        if (target.isEmpty()) {
            return Response.error(400, "id must be the ID of a member, in hexadecimal");
        }
        if (leader.isEmpty()) {
            return Response.error(503, "the cluster has no leader");
        }
        String url = MemberCalls.clientUrl(leader.get());
        String token = request.caller().token();
        String advice = "; use the console of " + leader.get().getName() + ", or run: etcdctl --endpoints="
                + ShellWords.quote(url) + " move-leader "
                + Long.toHexString(target.get().getID());
        if (request.authenticated() && token.isEmpty()) {
            return Response.error(409, "a client certificate cannot be passed on to the leader" + advice);
        }
        if (request.authenticated() && request.secure() && !url.startsWith("https:")) {
            return Response.error(409, "the leader's client URL has no TLS to protect your token" + advice);
        }
        String body = "{\"targetID\":\"" + Long.toUnsignedString(target.get().getID()) + "\"}";
        HttpRequest.Builder post = HttpRequest.newBuilder()
                .timeout(TIMEOUT)
                .header("Forwarded", "for=unknown")
                .header("X-Forwarded-For", "unknown")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        if (request.authenticated()) {
            post.header("Authorization", token);
        }
        CompletableFuture<MemberCalls.Response> call = calls.send(url, "/v3/maintenance/transfer-leadership", post);
        try {
            MemberCalls.Response answer = call.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return answer.status() == 200
                    ? Response.json(200, Map.of())
                    : Response.error(502, "the leader refused: " + message(answer) + advice);
        } catch (ExecutionException | TimeoutException e) {
            call.cancel(true);
            return Response.error(502, "the leader was not reached: " + MemberCalls.reason(e) + advice);
        }
    }

    private static Optional<Member> find(MemberListResponse list, String id) {
        return list.getMembersList().stream()
                .filter(member -> Long.toHexString(member.getID()).equals(id))
                .findFirst();
    }

    private static String message(MemberCalls.Response answer) {
        String status = "HTTP status " + answer.status();
        try {
            JsonElement json = JsonParser.parseString(answer.body());
            JsonElement message = json.isJsonObject() ? json.getAsJsonObject().get("message") : null;
            return message != null && message.isJsonPrimitive() ? message.getAsString() : status;
        } catch (JsonParseException e) {
            return status;
        }
    }
}
