package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member with authentication enabled lets nobody in while its auth bundle is stopped or updated. */
@Tag("long")
final class AuthBundleTest {
    private static final String VALUE = "for root only";

    @TempDir
    Path directory;

    private Server member;

    @Test
    void stoppingAndUpdatingNeverOpenTheStore() throws Exception {
        try (Server started =
                Members.embedded(directory.resolve("data"), "--bcrypt-cost=4").startReady()) {
            member = started;
            member.tryPrint("put", "k", VALUE);
            member.tryPrint("user", "add", "root:r");
            member.tryPrint("user", "grant-role", "root", "root");
            assertThat(member.tryPrint("auth", "enable")).contains("Authentication Enabled");
            AtomicBoolean finished = new AtomicBoolean();
            CompletableFuture<Set<Integer>> anonymous = CompletableFuture.supplyAsync(() -> readUntil(finished));
            try {
                assertThat(member.quoin("status")).containsPattern("revision +2");
                assertThat(member.quoin("bundle", "stop", "auth")).contains("the member is not serving");
                member.awaitAnswer("/readyz", "dev.quoin.auth is not running (quoin bundle start auth)");
                assertThat(member.quoin("bundle", "start", "auth")).contains("serving again");
                assertThat(member.tryPrint("--user=root:r", "get", "k")).contains(VALUE);
                String jar = Repacked.version("auth", "9.0.0", directory).toString();
                assertThat(member.quoin("bundle", "update", "auth", jar)).contains("serving again");
                assertThat(member.tryPrint("--user=root:r", "get", "k")).contains(VALUE);
                jar = Repacked.version("api", "9.0.0", directory).toString();
                member.quoin("bundle", "update", "api", jar);
                assertThat(member.tryPrint("--user=root:r", "get", "k")).contains(VALUE);
            } finally {
                finished.set(true);
            }
            assertThat(anonymous.get())
                    .contains(Status.Code.INVALID_ARGUMENT.value(), Status.Code.UNAVAILABLE.value())
                    .doesNotContain(Status.Code.OK.value());
            assertThat(member.log()).doesNotContain("failed to start the member");
        }
    }

    /** The status codes of reads without a token. */
    private Set<Integer> readUntil(AtomicBoolean finished) {
        ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", member.clientPort())
                .usePlaintext()
                .build();
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setSerializable(true)
                .build();
        Set<Integer> codes = new HashSet<>();
        try {
            while (!finished.get()) {
                try {
                    KVGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(30, TimeUnit.SECONDS)
                            .range(request);
                    codes.add(Status.Code.OK.value());
                } catch (StatusRuntimeException e) {
                    codes.add(e.getStatus().getCode().value());
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
            return codes;
        } finally {
            channel.shutdownNow();
        }
    }
}
