package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.jar.Attributes;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store moves under load, by command. */
@Tag("long")
final class BackendCommandTest {
    private static final int KEYS = 200;

    @TempDir
    Path directory;

    @Test
    void theStoreIsSwitchedAndDefragmentedWhileItServes() throws IOException {
        try (Server member = Members.embedded(directory.resolve("data")).startReady()) {
            Map<String, String> acknowledged;
            try (Load load = new Load(member)) {
                load.fill(KEYS);
                load.awaitMore(20);
                switchAndDefragment(member);
                load.awaitMore(20);
                switchToMemoryTwice(member);
                load.awaitMore(20);

                acknowledged = load.finish();
                assertThat(load.errors()).isEmpty();
                assertThat(load.unavailable()).isEmpty();
                assertThat(load.stored(0)).containsAllEntriesOf(acknowledged);
            }
            member.restart();
            assertThat(member.quoin("status")).containsPattern("state +serving").contains("memory");
            try (Load load = new Load(member)) {
                assertThat(load.stored(0)).containsAllEntriesOf(acknowledged);
            }
        }
    }

    private void switchAndDefragment(Server member) throws IOException {
        // Like a third party's engine whose manifest does not announce its service.
        Path undeclared = Repacked.changed(
                "backend.mvstore",
                directory.resolve("undeclared.jar"),
                attributes -> attributes.remove(new Attributes.Name("Provide-Capability")));
        member.quoin("bundle", "update", "backend.mvstore", undeclared.toString());
        assertThat(member.quoin("backend", "switch", "mvstore")).contains("the active backend is mvstore");
        assertThat(member.quoin("backend", "list")).containsPattern("mvstore +yes");
        assertThat(member.quoin("defrag")).contains("the store was defragmented");
        assertThat(member.tryQuoin("backend", "switch", "mvstore").status()).isEqualTo(1);
        assertThat(member.quoin("cancel")).contains("nothing to cancel");
    }

    /** A recent checkpoint serves the second switch too: to write one is to read the whole store. */
    private static void switchToMemoryTwice(Server member) throws IOException {
        member.quoin("backend", "switch", "memory");
        List<String> written = checkpoints(member);
        assertThat(written).hasSize(1);
        member.quoin("backend", "switch", "xodus");
        member.quoin("backend", "switch", "memory");
        assertThat(checkpoints(member)).isEqualTo(written);
    }

    private static List<String> checkpoints(Server member) throws IOException {
        try (Stream<Path> files = Files.list(member.data().resolve("member/snap"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".checkpoint"))
                    .toList();
        }
    }

    /** As etcdctl does; returns how it ended. */
    private static String defragment(ManagedChannel channel) {
        try {
            var unused = MaintenanceGrpc.newBlockingStub(channel).defragment(DefragmentRequest.getDefaultInstance());
            return "finished";
        } catch (StatusRuntimeException e) {
            return String.valueOf(e.getStatus().getDescription());
        }
    }

    @Test
    void aDefragmentationThatAClientOfEtcdBeganIsCancelledByCommand() throws IOException {
        // At this rate the copy cannot end before it is canceled.
        try (Server member = Members.embedded(directory.resolve("data"), "--backend-copy-rate=1")
                        .startReady();
                Load load = new Load(member)) {
            load.fill(KEYS);
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", member.clientPort())
                    .usePlaintext()
                    .build();
            try {
                CompletableFuture<String> end = CompletableFuture.supplyAsync(() -> defragment(channel));
                while (!end.isDone() && !member.quoin("cancel").contains("canceling")) {
                    // It has not begun yet.
                }
                assertThat(end.join()).contains("was canceled");
            } finally {
                channel.shutdownNow();
            }
            load.awaitMore(50);
            load.finish();
            assertThat(load.errors()).isEmpty();
        }
    }
}
