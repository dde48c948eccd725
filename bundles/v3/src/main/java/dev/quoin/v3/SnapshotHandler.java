package dev.quoin.v3;

import dev.quoin.api.server.Caller;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.PinnedImage;
import dev.quoin.api.server.Reply;
import dev.quoin.calls.member.CallHeaders;
import dev.quoin.calls.member.Statuses;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.v3.call.EventLoop;
import dev.quoin.v3.call.EventLoops;
import dev.quoin.v3.call.MemberSlot;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;

/** Streams the database: the image in pieces, then its SHA-256. */
final class SnapshotHandler implements ServerCallHandler<SnapshotRequest, SnapshotResponse> {
    /** Longest wait for a slot. */
    private static final long WAIT_MILLIS_MAX = 60_000;

    private static final Status BUSY = Statuses.of(
            MemberException.exhausted("too many snapshots are being sent; try again when one of them has finished"));

    private final MemberSlot slot;
    private final SnapshotSlots slots = new SnapshotSlots();
    private final EventLoops<EventLoop> loops = new EventLoops<>(loop -> loop);

    SnapshotHandler(MemberSlot slot) {
        this.slot = slot;
    }

    @Override
    public ServerCall.Listener<SnapshotRequest> startCall(
            ServerCall<SnapshotRequest, SnapshotResponse> call, Metadata headers) {
        call.request(1);
        return new Call(call, headers);
    }

    private final class Call extends ServerCall.Listener<SnapshotRequest> implements Runnable {
        private final EventLoop loop = loops.current();
        private final SnapshotStream stream;
        private final Caller caller;
        private final boolean requiresLeader;
        private EventLoop.Timer timeout = () -> {};

        Call(ServerCall<SnapshotRequest, SnapshotResponse> call, Metadata headers) {
            this.stream = new SnapshotStream(call, slots::contended);
            this.caller = CallHeaders.caller(call, headers);
            this.requiresLeader = CallHeaders.requiresLeader(headers);
        }

        @Override
        public void onHalfClose() {
            timeout = loop.after(WAIT_MILLIS_MAX, () -> {
                if (slots.withdraw(Call.this)) {
                    stream.end(BUSY);
                }
            });
            if (!slots.enter(Call.this)) {
                timeout.cancel();
                stream.end(BUSY);
            }
        }

        /** This call has a slot. Any thread. */
        @Override
        public void run() {
            loop.later(this::begin);
        }

        private void begin() {
            timeout.cancel();
            try {
                Member member = slot.require(requiresLeader);
                member.maintenance().snapshot(caller, new Reply<>() {
                    @Override
                    public void done(PinnedImage pinned) {
                        try {
                            stream.send(pinned.image(), member.maintenance().snapshotVersion());
                        } finally {
                            slots.leave(Call.this);
                        }
                    }

                    @Override
                    public void failed(MemberException failure) {
                        refuse(failure);
                    }
                });
            } catch (MemberException e) {
                refuse(e);
            }
        }

        private void refuse(MemberException failure) {
            slots.leave(Call.this);
            stream.end(Statuses.of(failure));
        }

        @Override
        public void onReady() {
            stream.wake();
        }

        @Override
        public void onCancel() {
            timeout.cancel();
            slots.withdraw(Call.this);
            stream.cancel();
        }
    }
}
