package dev.quoin.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import java.util.Optional;

/** {@code /debug/vars}: of Go's page, the command line and Raft's status. */
public final class DebugVarsHandler {
    private static final String SECRET_FLAG = "--?[\\w-]*(password|user|discovery|discovery-(token|proxy)|auth-token)";

    /** What the page tells of Raft. */
    public record RaftStatus(long id, long term, long leader, long commit, long applied) {}

    private DebugVarsHandler() {}

    /** Raft's status is null while the member is away. */
    public static void handle(HttpRequest request, HttpResponder responder, Optional<RaftStatus> status) {
        if (Responses.refusedMethod(request, responder)) {
            return;
        }
        JsonObject body = new JsonObject();
        body.add("cmdline", commandLine(System.getProperty("sun.java.command", "")));
        body.add("raft.status", status.map(DebugVarsHandler::json).orElse(null));
        responder.respond(200, "application/json; charset=utf-8", body + "\n");
    }

    /** Anybody may read the page, so the values of flags that can hold a secret are left out. */
    static JsonArray commandLine(String command) {
        JsonArray words = new JsonArray();
        boolean secret = false;
        for (String word : command.split(" ", -1)) {
            String name = word.split("=", 2)[0];
            // The JVM joins the arguments with spaces, so a value ends only at the next flag.
            if (secret && !word.matches("--[a-z][a-z0-9-]+(=.*)?")) {
                continue;
            }
            secret = name.matches(SECRET_FLAG);
            words.add(secret ? name + "=***" : word);
        }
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
