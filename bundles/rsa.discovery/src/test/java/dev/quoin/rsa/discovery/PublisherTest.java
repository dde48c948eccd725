package dev.quoin.rsa.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.service.remoteserviceadmin.EndpointDescription;
import org.osgi.service.remoteserviceadmin.EndpointEvent;

class PublisherTest {
    private final CompletableFuture<ByteString> deleted = new CompletableFuture<>();

    @Test
    @Timeout(60)
    void aRefusedPutHoldsUpNoWithdrawal() throws Exception {
        try (Client client = Client.over(new FullCluster())) {
            Publisher publisher = new Publisher(client, Keys.of("/own/"), Duration.ofHours(1));
            try {
                Map<String, Object> properties = Map.of(
                        "endpoint.id",
                        "new",
                        "objectClass",
                        new String[] {"a.B"},
                        "service.imported.configs",
                        List.of("tcp"));
                publisher.endpointChanged(
                        new EndpointEvent(EndpointEvent.ADDED, new EndpointDescription(properties)), "");
                publisher.stored(List.of(
                        KeyValue.newBuilder().setKey(Keys.of("/own/gone")).build()));
                assertThat(deleted.get()).isEqualTo(Keys.of("/own/gone"));
            } finally {
                publisher.close();
            }
        }
    }

    /** Grants leases and deletes, refuses puts, and leaves all else unanswered. */
    private final class FullCluster extends Channel {
        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                private Listener<R> listener;

                @Override
                public void start(Listener<R> responses, Metadata headers) {
                    listener = responses;
                }

                @Override
                public void sendMessage(Q request) {
                    if (request instanceof LeaseGrantRequest grant) {
                        answer(LeaseGrantResponse.newBuilder()
                                .setID(1)
                                .setTTL(grant.getTTL())
                                .build());
                    } else if (request instanceof DeleteRangeRequest delete) {
                        deleted.complete(delete.getKey());
                        answer(DeleteRangeResponse.getDefaultInstance());
                    } else if (request instanceof PutRequest) {
                        listener.onClose(Status.RESOURCE_EXHAUSTED, new Metadata());
                    }
                }

                private void answer(Message response) {
                    listener.onMessage(
                            method.parseResponse(response.toByteString().newInput()));
                    listener.onClose(Status.OK, new Metadata());
                }

                @Override
                public void request(int count) {}

                @Override
                public void cancel(String message, Throwable cause) {}

                @Override
                public void halfClose() {}
            };
        }

        @Override
        public String authority() {
            return "full";
        }
    }
}
