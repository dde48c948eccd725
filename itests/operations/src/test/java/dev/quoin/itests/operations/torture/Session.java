package dev.quoin.itests.operations.torture;

import com.google.protobuf.Message;
import dev.quoin.history.Refusals;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** One user's v3 calls to one member. It logs in when it has to, and turns retriable errors into {@link Retry}. One thread. */
final class Session {
    static final String PASSWORD = "secret";

    /** etcd sends the first two with the code UNKNOWN, and through the Lock service all of them. */
    private static final Pattern NOT_COMMITTED = Pattern.compile(
            "raft proposal dropped|context deadline exceeded|request timed out|leader changed|no leader");

    private static final Pattern TOKEN_REJECTED = Pattern.compile("invalid auth token|revision of auth store is old");
    private static final Pattern TOKEN_MISSING = Pattern.compile("user name is empty|permission denied");

    private final Transport transport;
    private final String user;
    private final BooleanSupplier authEnabled;
    private String token = "";

    Session(Transport transport, String user, BooleanSupplier authEnabled) {
        this.transport = transport;
        this.user = user;
        this.authEnabled = authEnabled;
    }

    <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request)
            throws Retry, InterruptedException {
        logIn();
        try {
            return transport.call(method, request, token);
        } catch (StatusRuntimeException e) {
            throw retry(e);
        }
    }

    /** The caller passes the stream's errors to {@link #retry}. */
    <Q extends Message, R extends Message> Transport.Duplex<Q, R> open(MethodDescriptor<Q, R> method)
            throws Retry, InterruptedException {
        logIn();
        return transport.open(method, token);
    }

    private void logIn() throws Retry, InterruptedException {
        if (token.isEmpty() && authEnabled.getAsBoolean()) {
            AuthenticateRequest login = AuthenticateRequest.newBuilder()
                    .setName(user)
                    .setPassword(PASSWORD)
                    .build();
            try {
                token = transport
                        .call(AuthGrpc.getAuthenticateMethod(), login, "")
                        .getToken();
            } catch (StatusRuntimeException e) {
                throw new Retry("login: " + retry(e).getMessage(), false);
            }
        }
    }

    /** Throws the error itself unless it is retriable. */
    Retry retry(StatusRuntimeException error) {
        Status status = error.getStatus();
        String text = String.valueOf(status.getDescription());
        boolean refused = Refusals.notApplied(status.getCode().name(), text);
        if (TOKEN_REJECTED.matcher(text).find()
                || (token.isEmpty() && TOKEN_MISSING.matcher(text).find())) {
            token = "";
            return new Retry(text, !refused);
        }
        if (!isTransient(status)) {
            throw error;
        }
        return refused ? new Retry(text, false) : Retry.after(error);
    }

    static boolean isTransient(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE
                || status.getCode() == Status.Code.DEADLINE_EXCEEDED
                || status.getCause() != null
                || NOT_COMMITTED
                        .matcher(String.valueOf(status.getDescription()))
                        .find();
    }

    @Override
    public String toString() {
        return transport.toString();
    }
}
