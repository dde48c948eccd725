package dev.quoin.embedded;

import static dev.quoin.embedded.Host.await;

import dev.quoin.client.Client;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Program;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Starts the members of a test, and closes them after it. */
abstract class ClusterFixture {
    @TempDir
    Path directory;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    Host host;

    @BeforeEach
    void openHost() {
        host = closedLater(new Host(directory));
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    <T extends AutoCloseable> T closedLater(T resource) {
        started.push(resource);
        return resource;
    }

    EmbeddedMember ready(MemberBuilder builder) throws Exception {
        EmbeddedMember member = closedLater(builder.start());
        await(member.ready());
        return member;
    }

    String failure(MemberBuilder builder) throws Exception {
        return await(closedLater(builder.start()).failure()).getMessage();
    }

    static List<String> names(Client client) throws Exception {
        await(client.get("k"));
        return await(client.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()))
                .getMembersList()
                .stream()
                .map(member -> member.getName() + (member.getIsLearner() ? " (learner)" : ""))
                .sorted()
                .toList();
    }

    static String secureUrl() {
        return Host.freeUrl().replace("http", "https");
    }

    void awaitLog(String text) {
        Await.until(text, () -> host.log().stream().anyMatch(line -> line.contains(text)));
    }

    static List<String> peerUrls(Client client) throws Exception {
        await(client.get("k"));
        return await(client.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()))
                .getMembersList()
                .stream()
                .flatMap(member -> member.getPeerURLsList().stream())
                .toList();
    }

    /** Copies the data directory of a member that is stopped. */
    Path copyOf(String name) throws IOException {
        Path copy = directory.resolve("copy of " + name);
        Program.output("cp", "-R", directory.resolve(name), copy);
        return copy;
    }
}
