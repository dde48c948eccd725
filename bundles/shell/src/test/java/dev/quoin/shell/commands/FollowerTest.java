package dev.quoin.shell.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.admin.FollowRequest;
import dev.quoin.rpc.admin.OperationEvent;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.ClosedChannelException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FollowerTest {
    private static final OperationEvent END = OperationEvent.newBuilder()
            .setOperation("update")
            .setOutcome(OperationEvent.Outcome.DONE)
            .build();

    private record InProcess(ManagedChannel channel) implements Connection {
        @Override
        public void close() {
            channel.shutdownNow();
        }
    }

    @Test
    void asksAgainWhereALostConnectionIsReportedAsUnknown() throws Exception {
        String name = InProcessServerBuilder.generateName();
        Server server = InProcessServerBuilder.forName(name)
                .addService(new AdminGrpc.AdminImplBase() {
                    @Override
                    public void follow(FollowRequest request, StreamObserver<OperationEvent> events) {
                        events.onNext(END);
                        events.onCompleted();
                    }
                })
                .build()
                .start();
        Follower follower = new Follower(
                () -> new InProcess(InProcessChannelBuilder.forName(name).build()),
                new ProgressView(new PrintStream(OutputStream.nullOutputStream()), false, false));
        OperationEvent first =
                END.toBuilder().setOutcome(OperationEvent.Outcome.UNDER_WAY).build();
        Stream<OperationEvent> lost = Stream.iterate(first, event -> {
            throw Status.UNKNOWN.withCause(new ClosedChannelException()).asRuntimeException();
        });
        try {
            assertThat(follower.run(stub -> lost.iterator())).isEqualTo(END);
        } finally {
            server.shutdownNow();
        }
    }
}
