package dev.quoin.archive;

import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.calls.member.Statuses;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One request for entries. Its response is charged to the memory budget before it is encoded. */
final class ReadLogCall extends ServerCall.Listener<ReadLogRequest> implements Reply<ReadLogResponse> {

    private final ServerCall<ReadLogRequest, ReadLogResponse> call;
    private final Charge memory = CallContext.memory();
    private final Caller caller;
    private final Supplier<@Nullable Member> member;
    private final ReaderLag lag;
    private @Nullable ReadLogRequest request;

    ReadLogCall(
            ServerCall<ReadLogRequest, ReadLogResponse> call,
            Caller caller,
            Supplier<@Nullable Member> member,
            ReaderLag lag) {
        this.call = call;
        this.caller = caller;
        this.member = member;
        this.lag = lag;
        call.request(1);
    }

    @Override
    public void onMessage(ReadLogRequest message) {
        request = message;
    }

    @Override
    public void onHalfClose() {
        Member present = member.get();
        if (request == null) {
            call.close(Status.INTERNAL.withDescription("the call has no request"), new Metadata());
        } else if (present == null) {
            failed(new MemberException(EtcdError.STOPPED));
        } else {
            present.maintenance().readLog(caller, request, this);
        }
    }

    @Override
    public void done(ReadLogResponse response) {
        try (Charge encoded = memory.child(Charge.Kind.RESPONSE)) {
            int bytes = response.getSerializedSize();
            if (!encoded.tryExtend(bytes)) {
                call.close(Status.RESOURCE_EXHAUSTED.withDescription(encoded.refusal(bytes)), new Metadata());
                return;
            }
            lag.read(Objects.requireNonNull(request).getStoredUntil());
            call.sendHeaders(new Metadata());
            call.sendMessage(response);
            call.close(Status.OK, new Metadata());
        }
    }

    @Override
    public void failed(MemberException failure) {
        call.close(Statuses.of(failure), new Metadata());
    }
}
