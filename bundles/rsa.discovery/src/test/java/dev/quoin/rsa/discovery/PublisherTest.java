package dev.quoin.rsa.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.service.remoteserviceadmin.EndpointDescription;
import org.osgi.service.remoteserviceadmin.EndpointEvent;

class PublisherTest {
    private final CompletableFuture<ByteString> deleted = new CompletableFuture<>();
    private final CountDownLatch refused = new CountDownLatch(1);

    @Test
    @Timeout(60)
    void aRefusedPutHoldsUpNoWithdrawal() throws Exception {
        try (Client client = Client.over(new FullCluster())) {
            Publisher publisher = new Publisher(client, "/own/", Duration.ofHours(1));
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
                refused.await();
                Map<String, Object> gone = new HashMap<>(properties);
                gone.put("endpoint.id", "gone");
                publisher.endpointChanged(new EndpointEvent(EndpointEvent.REMOVED, new EndpointDescription(gone)), "");
                assertThat(deleted.get()).isEqualTo(Keys.of("/own/gone"));
            } finally {
                publisher.close();
            }
        }
    }

    /** Has one key, grants leases and deletes, refuses puts, and leaves all else unanswered. */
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
                    } else if (request instanceof RangeRequest) {
                        answer(RangeResponse.newBuilder()
                                .setHeader(ResponseHeader.newBuilder().setRevision(2))
                                .addKvs(KeyValue.newBuilder()
                                        .setKey(Keys.of("/own/gone"))
                                        .setLease(1))
                                .build());
                    } else if (request instanceof TxnRequest txn
                            && txn.getSuccess(0).hasRequestDeleteRange()) {
                        deleted.complete(
                                txn.getSuccess(0).getRequestDeleteRange().getKey());
                        answer(TxnResponse.getDefaultInstance());
                    } else if (request instanceof TxnRequest) {
                        listener.onClose(Status.RESOURCE_EXHAUSTED, new Metadata());
                        refused.countDown();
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
