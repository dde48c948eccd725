package dev.quoin.itests.operations.torture;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import dev.quoin.rpc.mvccpb.Event;
import java.io.IOException;

/** {@code etcdctl watch} on one member. It resumes by itself, so its end is a violation, unless etcd would end it too. */
final class GoWatcher extends Watcher {
    private final Node node;
    private final Session session;
    private volatile GoProcess process;

    GoWatcher(Node node, KeySpace keys, Session session) throws IOException {
        super("etcdctl watch on " + node, keys);
        this.node = node;
        this.session = session;
        this.process = launch();
    }

    private GoProcess launch() throws IOException {
        return new GoProcess(node, "watch", "--write-out=json", "--prefix", "--rev=" + nextRevision(), "");
    }

    @Override
    void step() throws IOException {
        String reason = process.read(this::take);
        boolean asWithEtcd = GoProcess.timedOut(reason) || (reason.contains("no leader") && lostLeaderWhileServing());
        if (isClosed() || !asWithEtcd) {
            throw new AssertionError("it ended: " + reason);
        }
        excuse(reason);
        process = launch();
    }

    private boolean take(String line) {
        if (!line.startsWith("{\"Header\"")) {
            return false;
        }
        JsonElement events = JsonParser.parseString(line).getAsJsonObject().get("Events");
        if (events.isJsonArray()) {
            events.getAsJsonArray().forEach(event -> saw(V3Store.event(parse(event))));
        }
        return true;
    }

    private static Event parse(JsonElement json) {
        Event.Builder event = Event.newBuilder();
        try {
            JsonFormat.parser().merge(json.toString(), event);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("etcdctl printed " + json, e);
        }
        return event.build();
    }

    /**
     * The command requires a leader, and etcd too cancels it on a member that serves without one. That takes an election
     * other than the one which the member's own restart causes.
     */
    private boolean lostLeaderWhileServing() {
        long expected = node.expectedTerm();
        return Administrator.status(session).getRaftTerm() > expected;
    }

    @Override
    void close() {
        super.close();
        process.close();
    }
}
