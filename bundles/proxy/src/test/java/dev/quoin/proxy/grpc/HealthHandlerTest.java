package dev.quoin.proxy.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.client.Client;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.fake.FakeResponder;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("ci")
final class HealthHandlerTest {
    @Test
    void aClusterThatAsksForCredentialsRefusesNoFurtherCheckAndNeedsALeader(@TempDir Path directory)
            throws IOException {
        SystemEtcd.assumeInstalled();
        try (Cluster cluster = Cluster.of(
                                directory,
                                Collections.nCopies(2, Server.Kind.ETCD),
                                member -> member.flags(
                                        "--heartbeat-interval=20", "--election-timeout=200", "--bcrypt-cost=4"))
                        .start();
                Client client = RunningProxy.direct(cluster.member(0))) {
            cluster.member(0).print("user", "add", "root:pw");
            cluster.member(0).print("user", "grant-role", "root", "root");
            cluster.member(0).print("auth", "enable");
            AtomicInteger refused = new AtomicInteger();
            ClientInterceptor counter = new ClientInterceptor() {
                @Override
                public <Q, R> ClientCall<Q, R> interceptCall(
                        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                    refused.addAndGet(method.equals(KVGrpc.getRangeMethod()) ? 1 : 0);
                    return next.newCall(method, options);
                }
            };
            HealthHandler health = new HealthHandler(client.intercept(counter), Runnable::run, true);
            Await.until("a first check", () -> status(health) == 200);
            refused.set(0);
            Await.until("a second check", () -> status(health) == 200);
            assertThat(refused).hasValue(0);
            cluster.member(1).kill();
            Await.until("a failed check", () -> status(health) == 503);
        }
    }

    private static int status(HealthHandler health) {
        CompletableFuture<Integer> result = new CompletableFuture<>();
        health.handle(
                new HttpRequest("GET", "/health", Map.of(), Map.of(), new byte[0], "client", "", ""),
                new FakeResponder() {
                    @Override
                    public void respond(int status, Map<String, String> headers, byte[] body) {
                        result.complete(status);
                    }

                    @Override
                    public HttpBody stream(int status, Map<String, String> headers) {
                        throw new UnsupportedOperationException();
                    }
                });
        return result.join();
    }
}
