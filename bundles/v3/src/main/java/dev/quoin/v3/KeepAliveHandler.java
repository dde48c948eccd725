package dev.quoin.v3;

import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.calls.lease.KeepAliveStream;
import dev.quoin.calls.member.CallHeaders;
import dev.quoin.calls.member.Statuses;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.v3.call.EventLoop;
import dev.quoin.v3.call.EventLoops;
import dev.quoin.v3.call.LeaderMonitor;
import dev.quoin.v3.call.MemberSlot;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;

/** Passes the renewals of each {@link KeepAliveStream} to the member. */
final class KeepAliveHandler implements ServerCallHandler<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {

    /** The heap that a renewal holds in the stream and in the member, with its callbacks and its response. */
    private static final int RENEWAL_BYTES = 512;

    /** What the streams of one event loop share. */
    record Shared(EventLoop loop, LeaderMonitor leader) {}

    private final MemberSlot slot;
    private final EventLoops<Shared> loops;

    KeepAliveHandler(MemberSlot slot, EventLoops<Shared> loops) {
        this.slot = slot;
        this.loops = loops;
    }

    @Override
    public ServerCall.Listener<LeaseKeepAliveRequest> startCall(
            ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call, Metadata headers) {
        Shared shared = loops.current();
        Stream stream = new Stream(call, shared, CallHeaders.caller(call, headers));
        boolean requiresLeader = CallHeaders.requiresLeader(headers);
        shared.leader().admit(stream, requiresLeader, () -> open(stream, requiresLeader));
        return stream;
    }

    private void open(Stream stream, boolean requiresLeader) {
        try {
            slot.require(requiresLeader);
        } catch (MemberException e) {
            stream.close(Statuses.of(e));
            return;
        }
        if (requiresLeader) {
            stream.shared.leader().add(stream);
        }
        stream.start();
    }

    private final class Stream extends KeepAliveStream implements LeaderMonitor.Dependent {

        private final Shared shared;
        private final Caller caller;

        Stream(ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call, Shared shared, Caller caller) {
            super(call, shared.loop()::run, CallContext.memory(), RENEWAL_BYTES);
            this.shared = shared;
            this.caller = caller;
        }

        @Override
        protected void renew(long leaseId, Renewal renewal) {
            Member member;
            try {
                member = slot.require(false);
            } catch (MemberException e) {
                renewal.fail(Statuses.of(e));
                return;
            }
            LeaseKeepAliveRequest request =
                    LeaseKeepAliveRequest.newBuilder().setID(leaseId).build();
            member.leases().keepAlive(caller, request, new Reply<>() {
                @Override
                public long nanosLeft() {
                    return hasEnded() ? 0 : Long.MAX_VALUE;
                }

                @Override
                public void done(LeaseKeepAliveResponse response) {
                    renewal.succeed(response);
                }

                @Override
                public void failed(MemberException failure) {
                    renewal.fail(Statuses.of(failure));
                }
            });
        }

        @Override
        protected void onEnd() {
            shared.leader().remove(this);
        }

        @Override
        public void leaderLost() {
            close(Statuses.of(EtcdError.NO_LEADER));
        }
    }
}
