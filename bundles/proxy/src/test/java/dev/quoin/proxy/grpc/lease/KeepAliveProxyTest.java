package dev.quoin.proxy.grpc.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class KeepAliveProxyTest {
    private final List<CompletableFuture<LeaseKeepAliveResponse>> renewals = new ArrayList<>();
    private final List<Long> answers = new ArrayList<>();
    private final KeepAliveProxy proxy = new KeepAliveProxy(
            caller -> leaseId -> {
                renewals.add(new CompletableFuture<>());
                return renewals.get(renewals.size() - 1);
            },
            Runnable::run);

    private void keepAlive(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        proxy.startCall(new Responses(), headers)
                .onMessage(LeaseKeepAliveRequest.newBuilder().setID(1).build());
    }

    @Test
    void requestsDuringARenewalShareTheNext() {
        for (int i = 0; i < 100; i++) {
            keepAlive("alice");
        }
        renewals.get(0).complete(LeaseKeepAliveResponse.newBuilder().setTTL(10).build());
        assertThat(answers).containsExactly(10L);
        renewals.get(1).complete(LeaseKeepAliveResponse.newBuilder().setTTL(10).build());
        assertThat(answers).hasSize(100);
        assertThat(renewals).hasSize(2);
    }

    @Test
    void usersShareNoRenewal() {
        keepAlive("alice");
        keepAlive("bob");
        assertThat(renewals).hasSize(2);
    }

    private final class Responses extends ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(LeaseKeepAliveResponse response) {
            answers.add(response.getTTL());
        }

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse> getMethodDescriptor() {
            return LeaseGrpc.getLeaseKeepAliveMethod();
        }
    }
}
