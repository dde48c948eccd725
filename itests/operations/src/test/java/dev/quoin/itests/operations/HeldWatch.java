package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.mvccpb.Event;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;

/**
 * One watch on all keys of a member that writes one key at each revision. It is never opened again, and stands still at the
 * first thing that is wrong.
 */
final class HeldWatch implements StreamObserver<WatchResponse>, AutoCloseable {
    private static final ByteString ALL = ByteString.copyFrom(new byte[] {0});

    private final Server member;
    private final ManagedChannel channel;
    private volatile long last;
    private volatile String complaint = "";

    private HeldWatch(Server member) {
        this.member = member;
        this.channel = ManagedChannelBuilder.forAddress("127.0.0.1", member.clientPort())
                .usePlaintext()
                .build();
    }

    /** Watches from now on. */
    static HeldWatch on(Server member) {
        HeldWatch watch = new HeldWatch(member);
        WatchGrpc.newStub(watch.channel)
                .watch(watch)
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(
                                WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL))
                        .build());
        return watch;
    }

    @Override
    public void onNext(WatchResponse response) {
        if (response.getCanceled()) {
            complaint = "canceled: " + response.getCancelReason();
        }
        for (Event event : response.getEventsList()) {
            long revision = event.getKv().getModRevision();
            if (last != 0 && revision != last + 1) {
                complaint = "revision " + revision + " after " + last;
            }
            if (complaint.isEmpty()) {
                last = revision;
            }
        }
    }

    @Override
    public void onError(Throwable problem) {
        complaint = problem.toString();
    }

    @Override
    public void onCompleted() {
        complaint = "ended";
    }

    /** Waits until it has seen each revision up to the member's present one; fails where it cannot. */
    void awaitPresent() {
        long present = Members.status(member).getHeader().getRevision();
        Await.that("the watch sees revision " + present)
                .failFast(() -> assertThat(complaint).isEmpty())
                .until(() -> last >= present);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
