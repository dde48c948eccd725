package dev.quoin.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import java.util.Optional;
import java.util.regex.Pattern;

/** {@code /debug/vars}, with two of etcd's variables: the command line and Raft's status. */
public final class DebugVarsHandler {
    private static final Pattern SHOWN = Pattern.compile("(?<= )(--?(?:name|data-dir|wal-dir|config-file|snapshot-count"
            + "|(?:listen-(?:client|client-http|peer|metrics)|advertise-client|initial-advertise-peer)-urls"
            + "|initial-cluster|initial-cluster-state|heartbeat-interval|election-timeout|quota-backend-bytes"
            + "|compatibility-level|storage-backend))(?:=| (?!-))(\\S*)");

    public record RaftStatus(long id, long term, long leader, long commit, long applied) {}

    private DebugVarsHandler() {}

    /** {@code status} is empty while the member is not running; the page then shows null. */
    public static void handle(HttpRequest request, HttpResponder responder, Optional<RaftStatus> status) {
        if (Responses.refusedMethod(request, responder)) {
            return;
        }
        JsonObject body = new JsonObject();
        body.add("cmdline", commandLine(System.getProperty("sun.java.command", "")));
        body.add("raft.status", status.map(DebugVarsHandler::json).orElse(null));
        responder.respond(200, "application/json; charset=utf-8", body + "\n");
    }

    /**
     * The page needs no credentials, and any bundle's flag may hold a secret, so only flags that are known to hold none are
     * shown.
     */
    static JsonArray commandLine(String command) {
        JsonArray words = new JsonArray();
        words.add(command.split(" ", 2)[0]);
        SHOWN.matcher(command)
                .results()
                .forEach(flag -> words.add(flag.group(1) + "=" + flag.group(2).replaceAll("//[^/]*@", "//")));
        return words;
    }

    private static JsonObject json(RaftStatus status) {
        JsonObject json = new JsonObject();
        json.addProperty("id", Long.toHexString(status.id()));
        json.addProperty("term", status.term());
        json.addProperty("commit", status.commit());
        json.addProperty("lead", Long.toHexString(status.leader()));
        json.addProperty("raftState", status.leader() == status.id() ? "StateLeader" : "StateFollower");
        json.addProperty("applied", status.applied());
        return json;
    }
}
