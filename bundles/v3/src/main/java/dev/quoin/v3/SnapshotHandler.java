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

/** Streams the database: the image in pieces, then its SHA-256. */
final class SnapshotHandler implements ServerCallHandler<SnapshotRequest, SnapshotResponse> {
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

        Call(ServerCall<SnapshotRequest, SnapshotResponse> call, Metadata headers) {
            this.stream = new SnapshotStream(call, slots::contended);
            this.caller = CallHeaders.caller(call, headers);
            this.requiresLeader = CallHeaders.requiresLeader(headers);
        }

        @Override
        public void onHalfClose() {
            slots.enter(Call.this);
        }

        /** Starts the snapshot once this call has been given a slot. Any thread may call it. */
        @Override
        public void run() {
            loop.later(this::begin);
        }

        private void begin() {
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
            slots.withdraw(Call.this);
            stream.cancel();
        }
    }
}
