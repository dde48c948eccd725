package dev.quoin.calls.member;

import dev.quoin.rpc.grpc.caller.CallerOptions;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.inprocess.InProcessSocketAddress;
import java.nio.charset.StandardCharsets;

/**
 * Carries {@link CallerOptions#COMMON_NAME} from the client side of the in-process channel to its server side. The header
 * cannot be forged: the client side always overwrites it, and the server side ignores it on every other transport.
 */
public final class ForwardedName {

    private static final Metadata.Key<byte[]> HEADER =
            Metadata.Key.of("quoin-common-name-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private ForwardedName() {}

    /** Wraps a call so that the header holds the option's value, whatever the caller put there. */
    public static <Q, R> ClientCall<Q, R> attach(ClientCall<Q, R> call, CallOptions options) {
        String name = options.getOption(CallerOptions.COMMON_NAME);
        return new ForwardingClientCall.SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                headers.discardAll(HEADER);
                if (!name.isEmpty()) {
                    headers.put(HEADER, name.getBytes(StandardCharsets.UTF_8));
                }
                super.start(listener, headers);
            }
        };
    }

    /** The forwarded name, or the empty string. */
    static String of(ServerCall<?, ?> call, Metadata headers) {
        if (!(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR) instanceof InProcessSocketAddress)) {
            return "";
        }
        byte[] name = headers.get(HEADER);
        return name == null ? "" : new String(name, StandardCharsets.UTF_8);
    }
}
