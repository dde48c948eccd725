package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import io.grpc.Status;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** The API without a socket: a channel among the services while the member serves, and generated stubs on it. */
final class InProcessChannelTest {
    private static final String CHANNEL = "io.grpc.Channel";
    private static final String KV = "dev.quoin.rpc.grpc.etcdserverpb.KVGrpc";
    private static final String NOT_FOR_LEARNERS = "etcdserver: rpc not supported for learner";

    @TempDir
    Path data;

    @Test
    void stubsOnTheChannelWriteWhatClientsOfThePortRead() throws Exception {
        int port = Ports.free();
        try (QuoinFramework framework = QuoinFramework.started(data, port, "quoin");
                Client client = new Client(port)) {
            client.putWhenServed("key/1", "1");
            awaitChannel(framework, true);
            assertThat(put(framework, "key/2", "2").getHeader().getRevision()).isEqualTo(3);
            assertThat(client.range("key/")).isEqualTo(Map.of("key/1", "1", "key/2", "2"));
        }
    }

    @Test
    void theChannelGoesWithTheMemberAndComesBackWithIt() throws Exception {
        int port = Ports.free();
        try (QuoinFramework framework = QuoinFramework.started(data, port, "quoin")) {
            awaitChannel(framework, true);
            framework.stop("wal");
            awaitChannel(framework, false);
            framework.start("wal");
            awaitChannel(framework, true);
            assertThat(put(framework, "key", "value").getHeader().getRevision()).isEqualTo(2);
            framework.stop("v3");
            awaitChannel(framework, false);
            assertThat(framework.failures()).isEmpty();
        }
    }

    @Test
    void whatAMemberRefusesAtThePortItRefusesOnTheChannelInTheSameWords() throws Exception {
        int port = Ports.free();
        int learnerPort = Ports.free();
        MemberSettings learner =
                new MemberSettings(data.resolve("learner").toString(), "http://127.0.0.1:" + learnerPort);
        MemberSettings initial = new MemberSettings(data.resolve("initial").toString(), "http://127.0.0.1:" + port);
        try (QuoinFramework first = QuoinFramework.started(initial, Map.of(), "quoin");
                Client client = new Client(port)) {
            client.putWhenServed("key", "1");
            client.addLearner(learner.peerUrl());
            Map<String, String> joining = Map.of(
                    "name", "learner",
                    "initial-cluster", "osgi=" + initial.peerUrl() + ",learner=" + learner.peerUrl(),
                    "initial-cluster-state", "existing");
            try (QuoinFramework second = QuoinFramework.started(learner, joining, "quoin");
                    Client refused = new Client(learnerPort)) {
                awaitChannel(second, true);
                await().atMost(Client.PATIENCE)
                        .until(() -> refused.tryPut("key", "2").getDescription(), NOT_FOR_LEARNERS::equals);
                assertThat(refused.tryPut("key", "2").getCode()).isEqualTo(Status.Code.UNAVAILABLE);
                assertThatThrownBy(() -> put(second, "key", "2"))
                        .hasRootCauseMessage(Status.Code.UNAVAILABLE + ": " + NOT_FOR_LEARNERS);
            }
            assertThat(client.range("key")).isEqualTo(Map.of("key", "1"));
            assertThat(first.failures()).isEmpty();
        }
    }

    @Test
    void theChannelHasNoIdentityOfItsOwn() throws Exception {
        int port = Ports.free();
        try (QuoinFramework framework = QuoinFramework.started(data, port, "quoin");
                Client client = new Client(port)) {
            client.putWhenServed("key", "1");
            awaitChannel(framework, true);
            var auth = AuthGrpc.newBlockingStub(client.channel).withDeadlineAfter(Client.PATIENCE);
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName("root")
                    .setPassword("secret")
                    .build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser("root")
                    .setRole("root")
                    .build());
            auth.authEnable(AuthEnableRequest.getDefaultInstance());

            assertThatThrownBy(() -> put(framework, "key", "2")).hasStackTraceContaining("user name is empty");
        }
    }

    private static ServiceReference<?> reference(QuoinFramework framework) throws InvalidSyntaxException {
        ServiceReference<?>[] found = framework.context().getAllServiceReferences(CHANNEL, "(quoin.role=member)");
        return found == null ? null : found[0];
    }

    private static void awaitChannel(QuoinFramework framework, boolean there) throws InvalidSyntaxException {
        Await.until("the channel " + (there ? "comes" : "goes"), () -> (reference(framework) != null) == there);
    }

    /** By names and bytes: stub, channel and messages are the framework's classes, not the test's. */
    private static PutResponse put(QuoinFramework framework, String key, String value) throws Exception {
        BundleContext context = framework.context();
        Object channel = context.getService(reference(framework));
        Bundle rpc = framework.bundle("rpc");
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
        Class<?> requestType = rpc.loadClass(PutRequest.class.getName());
        Class<?> channelType = framework.bundle("lib.grpc").loadClass(CHANNEL);
        Object stub =
                rpc.loadClass(KV).getMethod("newBlockingStub", channelType).invoke(null, channel);
        try {
            Object response = stub.getClass()
                    .getMethod("put", requestType)
                    .invoke(
                            stub,
                            requestType.getMethod("parseFrom", byte[].class).invoke(null, request.toByteArray()));
            return PutResponse.parseFrom(
                    (byte[]) response.getClass().getMethod("toByteArray").invoke(response));
        } catch (InvocationTargetException e) {
            throw new AssertionError("put fails", e.getCause());
        }
    }
}
