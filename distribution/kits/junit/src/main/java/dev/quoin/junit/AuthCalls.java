package dev.quoin.junit;

import dev.quoin.embedded.runtime.Launched;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Calls of etcd's Auth service on a member's in-process channel. By reflection: gRPC is behind the members' class loader. */
final class AuthCalls {
    private static final String CHANNEL = "io.grpc.Channel";
    private static final String MESSAGES = "dev.quoin.rpc.etcdserverpb.";
    private static final String ROOT = "root";
    private static final long SECONDS_MAX = 60;
    private static final long PAUSE_MILLIS = 50;

    private final ClassLoader loader;
    private final Object stub;

    private AuthCalls(ClassLoader loader, Object stub) {
        this.loader = loader;
        this.stub = stub;
    }

    static AuthCalls to(MemberRun member, ClassLoader loader) throws Exception {
        // This channel is always there. The member's own appears a moment after the member serves.
        Object channel = Objects.requireNonNull(
                member.service(CHANNEL, "(quoin.role=api)"), "the member has no v3 API; add api-v3 to its features");
        Object stub = Launched.answer(
                loader.loadClass("dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc")
                        .getMethod("newBlockingStub", loader.loadClass(CHANNEL)),
                null,
                channel);
        return new AuthCalls(loader, Objects.requireNonNull(stub));
    }

    void enable(String rootPassword) throws Exception {
        call("roleAdd", "AuthRoleAddRequest", Map.of("setName", ROOT));
        call("userAdd", "AuthUserAddRequest", Map.of("setName", ROOT, "setPassword", rootPassword));
        call("userGrantRole", "AuthUserGrantRoleRequest", Map.of("setUser", ROOT, "setRole", ROOT));
        call("authEnable", "AuthEnableRequest", Map.of());
    }

    /** Succeeds only once the member has applied {@link #enable}. */
    void authenticate(String rootPassword) throws Exception {
        call("authenticate", "AuthenticateRequest", Map.of("setName", ROOT, "setPassword", rootPassword));
    }

    private void call(String method, String message, Map<String, String> fields) throws Exception {
        Class<?> type = loader.loadClass(MESSAGES + message);
        Object builder = type.getMethod("newBuilder").invoke(null);
        for (Map.Entry<String, String> field : fields.entrySet()) {
            builder.getClass().getMethod(field.getKey(), String.class).invoke(builder, field.getValue());
        }
        Object request = builder.getClass().getMethod("build").invoke(builder);
        long start = System.nanoTime();
        for (boolean repeated = false; ; repeated = true) {
            try {
                Launched.answer(stub.getClass().getMethod(method, type), stub, request);
                return;
            } catch (RuntimeException e) {
                // A call that met an election may have been applied all the same.
                String status = String.valueOf(e.getMessage());
                if (repeated && (status.endsWith("already exists") || status.endsWith("user name is empty"))) {
                    return;
                }
                if (!status.startsWith("UNAVAILABLE")
                        || System.nanoTime() - start > TimeUnit.SECONDS.toNanos(SECONDS_MAX)) {
                    throw e;
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }
}
