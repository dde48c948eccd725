package dev.quoin.compat.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Flags of etcd 3.5. */
@Tag("long")
class SocketReuseTest {

    private static final String LEVEL = "--compatibility-level=3.5";
    private static final String READY = "ready to serve client requests";

    private static final RangeRequest ANY =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

    @TempDir
    Path directory;

    private final int port = Ports.free();

    @Test
    void onlyMembersWithTheFlagShareAPort() throws Exception {
        try (Server first = member("first").alwaysEmbedded().launch("--socket-reuse-port");
                Server second = member("second").alwaysEmbedded().launch("--socket-reuse-port")) {
            first.awaitLine(READY);
            second.awaitLine(READY);
            try (Server third = member("third").launch()) {
                assertThat(third.awaitExit()).isEqualTo(1);
                assertThat(third.log()).contains("bind: address already in use");
            }
        }
    }

    /** Where the server is the one that closes, its connections linger for a minute. */
    @Test
    void listensAgainAtOnceWhileOldConnectionsLinger() throws Exception {
        try (Server member = member("first")
                        .alwaysEmbedded()
                        .flags("--socket-reuse-address")
                        .start();
                Client client = new Client(port)) {
            client.keyValues().range(ANY);
            assertThat(member.stop()).isZero();
            member.launch().awaitLine(READY);
        }
    }

    private Server member(String name) {
        return Server.of(Kind.QUOIN, directory.resolve(name)).clientPort(port).flags(LEVEL);
    }
}
