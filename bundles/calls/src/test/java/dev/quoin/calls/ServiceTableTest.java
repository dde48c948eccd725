package dev.quoin.calls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.Charge;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

final class ServiceTableTest {
    private static final String PUT = "etcdserverpb.KV/Put";

    private final ServiceTable table = new ServiceTable(new ReadinessGate(() -> null, () -> null), service -> {});

    @Test
    void refusesWhatIsNotServedInTheWordsOfGrpcGo() {
        table.add(service(KVGrpc.getPutMethod()), new CallScope());

        assertThat(refusal("etcdserverpb.KV/Get"))
                .isEqualTo("UNIMPLEMENTED unknown method Get for service etcdserverpb.KV");
        assertThat(refusal("other.Service/Put")).isEqualTo("UNIMPLEMENTED unknown service other.Service");
        assertThat(refusal("Put")).isEqualTo("UNIMPLEMENTED malformed method name: \"/Put\"");
    }

    @Test
    void aRemovedServiceIsUnavailableOnlyWhileItMayReturn() {
        BindableService service = service(KVGrpc.getPutMethod());
        StringBuilder reason = new StringBuilder("v3 is stopped");
        table.add(service, new CallScope());
        table.remove(service, reason::toString);

        assertThat(refusal(PUT)).isEqualTo("UNAVAILABLE " + PUT + " is temporarily unavailable: v3 is stopped");
        reason.setLength(0);
        assertThat(refusal(PUT)).isEqualTo("UNIMPLEMENTED unknown service etcdserverpb.KV");
    }

    @Test
    void ofTwoServicesOfOneNameTheLaterAnswersOnceTheEarlierHasGone() {
        BindableService earlier = service(KVGrpc.getRangeMethod());
        table.add(earlier, new CallScope());
        table.add(service(KVGrpc.getPutMethod()), new CallScope());
        assertThat(refusal(PUT)).startsWith("UNIMPLEMENTED unknown method");

        table.remove(earlier, () -> "stopped");

        assertThat(table.lookupMethod(PUT, null).getMethodDescriptor().getType())
                .isEqualTo(MethodDescriptor.MethodType.UNARY);
        assertThat(refusal("etcdserverpb.KV/Range")).startsWith("UNIMPLEMENTED unknown method");
    }

    @Test
    void callsThatFreeSpaceMayUseTheReserveAndStreamsAreLasting() {
        table.add(service(KVGrpc.getDeleteRangeMethod()), new CallScope());
        table.add(service(WatchGrpc.getWatchMethod()), new CallScope());

        assertThat(table.kind("/etcdserverpb.KV/DeleteRange"))
                .isEqualTo(new CallKind(false, true, true, Charge.Work.WRITE));
        assertThat(table.kind("/etcdserverpb.Watch/Watch"))
                .isEqualTo(new CallKind(true, false, false, Charge.Work.WATCH));
        assertThat(table.kind("/other.Service/Put")).isEqualTo(CallKind.UNKNOWN);
    }

    private static <Q, R> BindableService service(MethodDescriptor<Q, R> method) {
        return () -> ServerServiceDefinition.builder(method.getServiceName())
                .addMethod(method, (call, headers) -> new ServerCall.Listener<>() {})
                .build();
    }

    private String refusal(String method) {
        Status status = call(table.lookupMethod(method, null));
        return status.getCode() + " " + status.getDescription();
    }

    private static <Q, R> Status call(ServerMethodDefinition<Q, R> method) {
        RecordedCall<Q, R> call = new RecordedCall<>();
        method.getServerCallHandler().startCall(call, new Metadata());
        return call.status;
    }

    private static final class RecordedCall<Q, R> extends ServerCall<Q, R> {
        Status status;

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(R message) {}

        @Override
        public void close(Status status, Metadata trailers) {
            this.status = status;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            throw new UnsupportedOperationException();
        }
    }
}
