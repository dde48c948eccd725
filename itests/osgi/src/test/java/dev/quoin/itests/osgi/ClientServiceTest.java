package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserChangePasswordRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.ServiceReference;

/** The services {@code Client} and {@code Logins} beside a member. Their classes are the framework's, so calls go by reflection. */
final class ClientServiceTest {
    private static final String CLIENT = "dev.quoin.client.Client";
    private static final String LOGINS = "dev.quoin.client.Logins";

    @TempDir
    Path data;

    private final int port = Ports.free();

    @Test
    void theClientOutlivesV3AndGoesWithItsMember() throws Exception {
        try (QuoinFramework framework = start()) {
            Object client = service(framework, CLIENT);
            framework.stop("v3");
            Object early = call(client, "put", "early", "");
            framework.start("v3");
            assertThat(result(early).toString()).as("it is applied once").contains("revision: 2\n");
            assertThat(service(framework, CLIENT)).isSameAs(client);

            framework.stop("wal");
            assertThat(framework.context().getAllServiceReferences(CLIENT, null))
                    .isNull();

            framework.start("wal");
            assertThat(service(framework, CLIENT)).isNotSameAs(client);
            framework.stop("v3");
            framework.stop("wal");
            assertThat(framework.context().getAllServiceReferences(CLIENT, null))
                    .isNull();
        }
    }

    @Test
    void aUsersClientAndItsWatchOutliveV3AndTheCore() throws Exception {
        List<String> changes = new CopyOnWriteArrayList<>();
        try (QuoinFramework framework = start();
                AutoCloseable client = (AutoCloseable) call(service(framework, LOGINS), "withCertificate", "")) {
            Object logins = service(framework, LOGINS);
            Class<?> keys = framework.bundle("client").loadClass("dev.quoin.client.Keys");
            Object prefix = keys.getMethod("of", String.class).invoke(null, "key/");
            Object watch = keys.getMethod(
                            "watchOfPrefix", keys.getField("UNBOUNDED").getType())
                    .invoke(null, prefix);
            Consumer<Object> listener = response -> changes.add(response.toString());
            result(call(call(client, "watch", call(watch, "build"), listener), "created"));

            for (String bundle : List.of("v3", "wal")) {
                framework.stop(bundle);
                // Nothing was sent while v3 is away, so even a write waits for it.
                Object early = bundle.equals("v3") ? call(client, "put", "key/early", "") : null;
                framework.start(bundle);
                if (early != null) {
                    result(early);
                }
                Await.that("a write")
                        .ignoreExceptions()
                        .until(() -> result(call(client, "put", "key/" + bundle, "")) != null);
            }
            Await.until("the watch has resumed", () -> changes.toString().contains("key/wal"));
            assertThat(changes.toString()).containsSubsequence("key/early", "key/v3", "key/wal");
            assertThat(service(framework, LOGINS)).isSameAs(logins);
            assertThat(framework.failures()).isEmpty();
        }
    }

    @Test
    void eachClientHasOnlyTheRightsOfItsUser() throws Exception {
        try (QuoinFramework framework = start();
                Client admin = new Client(port)) {
            Object logins = service(framework, LOGINS);
            try (AutoCloseable early = (AutoCloseable) result(call(logins, "withPassword", "root", "secret"));
                    AutoCloseable wrong = (AutoCloseable) result(call(logins, "withPassword", "root", "guessed"));
                    AutoCloseable claimed = (AutoCloseable) call(logins, "withCertificate", "root")) {
                assertThat(putOrFailure(wrong).toString()).contains("revision: ");
                var auth = AuthGrpc.newBlockingStub(admin.channel).withDeadlineAfter(Client.PATIENCE);
                auth.userAdd(AuthUserAddRequest.newBuilder()
                        .setName("root")
                        .setPassword("secret")
                        .build());
                auth.userAdd(AuthUserAddRequest.newBuilder()
                        .setName("bob")
                        .setPassword("builder")
                        .build());
                auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                        .setUser("root")
                        .setRole("root")
                        .build());
                auth.authEnable(AuthEnableRequest.getDefaultInstance());

                assertThat(putOrFailure(early).toString()).contains("revision: ");
                assertThat(putOrFailure(wrong).toString()).contains("authentication failed");
                assertThat(putOrFailure(claimed).toString()).contains("user name is empty");
                assertThat(putOrFailure(service(framework, CLIENT)).toString()).contains("user name is empty");
                assertThatThrownBy(() -> result(call(logins, "withPassword", "root", "guessed")))
                        .hasMessageContaining("authentication failed");
                try (AutoCloseable bob = (AutoCloseable) result(call(logins, "withPassword", "bob", "builder"))) {
                    assertThat(putOrFailure(bob).toString()).contains("permission denied");
                }

                Metadata token = new Metadata();
                token.put(
                        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                        auth.authenticate(AuthenticateRequest.newBuilder()
                                        .setName("root")
                                        .setPassword("secret")
                                        .build())
                                .getToken());
                auth.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                        .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                                .setName("root")
                                .setPassword("other")
                                .build());
                assertThat(putOrFailure(early).toString()).contains("authentication failed");
            }
        }
    }

    private QuoinFramework start() throws Exception {
        return QuoinFramework.started(
                QuoinFramework.settings(data, port),
                Map.of("bcrypt-cost", "4"),
                "storage-memory",
                "auth",
                "api-v3",
                "client");
    }

    private static Object service(QuoinFramework framework, String type) {
        ServiceReference<?>[] found = Await.that(type)
                .until(() -> framework.context().getAllServiceReferences(type, null), all -> all != null);
        return framework.context().getService(found[0]);
    }

    private static Object putOrFailure(Object client) {
        try {
            return result(call(client, "put", "other", ""));
        } catch (Exception e) {
            return e;
        }
    }

    private static Object result(Object future) throws Exception {
        return ((Future<?>) future).get(Client.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static Object call(Object target, String name, Object... arguments) throws Exception {
        Method method = Arrays.stream(target.getClass().getMethods())
                .filter(candidate ->
                        candidate.getName().equals(name) && candidate.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow();
        method.setAccessible(true);
        return method.invoke(target, arguments);
    }
}
