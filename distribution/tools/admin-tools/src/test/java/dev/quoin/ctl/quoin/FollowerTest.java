package dev.quoin.ctl.quoin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.rpc.admin.FollowRequest;
import dev.quoin.rpc.admin.OperationEvent;
import dev.quoin.rpc.admin.OperationEvent.Outcome;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import dev.quoin.shell.commands.Follower;
import dev.quoin.shell.commands.ProgressView;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A connection that ends in the middle of an operation. */
final class FollowerTest {
    private static final String SWITCH = "switch to mvstore";

    @TempDir
    Path directory;

    private final ByteArrayOutputStream shown = new ByteArrayOutputStream();

    @Test
    void anOperationThatOutlivesItsConnectionIsShownToItsEnd() throws Exception {
        OperationEvent done = event(SWITCH, Outcome.DONE);
        assertThat(followUntilTheMemberAnswers(call -> call.onNext(done))).isEqualTo(done);
        assertThat(shown.toString(UTF_8)).contains("connection lost; retrying");
    }

    @Test
    void theEndOfAnotherOperationIsNotTakenForItsEnd() {
        assertThatThrownBy(() -> followUntilTheMemberAnswers(call -> call.onNext(event("defragment", Outcome.DONE))))
                .hasMessageContaining("has no record of 'switch to mvstore'");
    }

    @Test
    void aMemberThatWasStartedAgainIsNotWaitedFor() {
        assertThatThrownBy(() -> followUntilTheMemberAnswers(call -> call.onError(Status.NOT_FOUND.asException())))
                .hasMessageContaining("has no record of 'switch to mvstore'");
    }

    private static OperationEvent event(String operation, Outcome outcome) {
        return OperationEvent.newBuilder()
                .setOperation(operation)
                .setOutcome(outcome)
                .build();
    }

    private OperationEvent followUntilTheMemberAnswers(Consumer<StreamObserver<OperationEvent>> again)
            throws Exception {
        Path socket = directory.resolve("quoin.sock");
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        Server member = NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                .channelType(NioServerDomainSocketChannel.class)
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                .addService(new BreaksOffOnce(again))
                .build()
                .start();
        try {
            ProgressView view = new ProgressView(new PrintStream(shown, true, UTF_8), false, false);
            return new Follower(() -> SocketConnection.to(socket), view)
                    .run(stub -> stub.follow(FollowRequest.getDefaultInstance()));
        } finally {
            member.shutdownNow().awaitTermination();
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    private static final class BreaksOffOnce extends AdminGrpc.AdminImplBase {
        private final AtomicBoolean brokenOff = new AtomicBoolean();
        private final Consumer<StreamObserver<OperationEvent>> again;

        BreaksOffOnce(Consumer<StreamObserver<OperationEvent>> again) {
            this.again = again;
        }

        @Override
        public void follow(FollowRequest request, StreamObserver<OperationEvent> call) {
            if (brokenOff.getAndSet(true)) {
                again.accept(call);
            } else {
                call.onNext(event(SWITCH, Outcome.UNDER_WAY));
                call.onError(Status.UNAVAILABLE.asException());
            }
        }
    }
}
