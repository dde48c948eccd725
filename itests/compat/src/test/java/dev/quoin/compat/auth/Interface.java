package dev.quoin.compat.auth;

import com.google.protobuf.ByteString;
import dev.quoin.client.Keys;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.grpc.v3electionpb.ElectionGrpc;
import dev.quoin.rpc.v3electionpb.LeaderRequest;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The ways in which a client follows the key {@code NAME/key}. Each first gets the value that the key has. */
enum Interface {
    GRPC {
        @Override
        void open(Visitor visitor, String name, Feed feed) {
            WatchGrpc.newStub(visitor.channel())
                    .withWaitForReady()
                    .watch(feed.observer())
                    .onNext(WatchRequest.newBuilder()
                            .setCreateRequest(watch(name))
                            .build());
        }
    },
    OBSERVE {
        @Override
        void open(Visitor visitor, String name, Feed feed) {
            ElectionGrpc.newStub(visitor.channel())
                    .withWaitForReady()
                    .observe(LeaderRequest.newBuilder().setName(Keys.of(name)).build(), feed.observer());
        }
    },
    JSON {
        @Override
        void open(Visitor visitor, String name, Feed feed) {
            stream(visitor, visitor.v3("/v3/watch", json(name)), feed);
        }
    },
    WEB_SOCKET {
        @Override
        void open(Visitor visitor, String name, Feed feed) {
            WebSocket.Builder builder = visitor.http.newWebSocketBuilder();
            if (!visitor.token.isEmpty()) {
                builder.subprotocols("Bearer", visitor.token);
            }
            builder.buildAsync(URI.create(visitor.url.replace("http", "ws") + "/v3/watch"), feed)
                    .thenCompose(socket -> socket.sendText(json(name), true))
                    .join();
        }
    },
    V2 {
        @Override
        void open(Visitor visitor, String name, Feed feed) {
            stream(visitor, visitor.v2("/v2/keys/" + name + "/key?wait=true&stream=true&waitIndex=1"), feed);
        }
    },
    JAVA_CLIENT {
        @Override
        void open(Visitor visitor, String name, Feed feed) {
            var unused = visitor.client
                    .watch(watch(name), response -> feed.onNext(response.toString()))
                    .done()
                    .whenComplete((closed, failure) -> feed.ended.complete(String.valueOf(failure)));
        }
    },
    /** Repeats a serializable read, which a proxy answers from its cache, until it is refused. */
    CACHED_READS {
        @Override
        void open(Visitor visitor, String name, Feed feed) {
            RangeRequest read = RangeRequest.newBuilder()
                    .setKey(key(name))
                    .setSerializable(true)
                    .build();
            try {
                feed.onNext(
                        KVGrpc.newBlockingStub(visitor.channel()).range(read).toString());
                CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS).execute(() -> open(visitor, name, feed));
            } catch (StatusRuntimeException e) {
                feed.onError(e);
            }
        }
    };

    abstract void open(Visitor visitor, String name, Feed feed);

    Feed open(Visitor visitor, String name) {
        Feed feed = new Feed(this);
        open(visitor, name, feed);
        return feed;
    }

    static ByteString key(String name) {
        return Keys.of(name + "/key");
    }

    static WatchCreateRequest watch(String name) {
        return WatchCreateRequest.newBuilder()
                .setKey(key(name))
                .setStartRevision(1)
                .build();
    }

    private static String json(String name) {
        return "{\"create_request\":{\"key\":\"" + Visitor.base64(name + "/key") + "\",\"start_revision\":1}}";
    }

    private static void stream(Visitor visitor, HttpRequest request, Feed feed) {
        var unused = visitor.http
                .sendAsync(request, HttpResponse.BodyHandlers.fromLineSubscriber(feed))
                .whenComplete((response, failure) -> feed.ended.complete(String.valueOf(failure)));
    }
}
