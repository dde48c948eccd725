package dev.quoin.proxy.grpc.call;

import dev.quoin.api.endpoint.CallContext;
import dev.quoin.client.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;

/**
 * On whose behalf a call goes to the cluster.
 *
 * @param context carries the deadline and the cancellation of the client's call
 */
public record Caller(Identity identity, boolean requireLeader, String apiVersion, Context context) {
    /** The proxy itself, which has no credentials. */
    public static final Caller PROXY = new Caller(Identity.ANONYMOUS, false, "", Context.ROOT);

    private static final Metadata.Key<String> REQUIRE_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> API_VERSION =
            Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);

    /** The caller of the server call that the current thread is starting. */
    public static Caller of(Metadata headers) {
        return new Caller(
                Identity.of(headers),
                Identity.first(headers, REQUIRE_LEADER).equals("true"),
                Identity.first(headers, API_VERSION),
                Context.current().withValue(ChargedResponses.CLIENT, CallContext.memory()));
    }

    /** Returns a view of a client whose calls carry this caller's headers, but not its deadline. */
    public Client viewOf(Client client) {
        return client.intercept(MetadataUtils.newAttachHeadersInterceptor(headers()));
    }

    Caller within(Context other) {
        return new Caller(identity, requireLeader, apiVersion, other);
    }

    /** Starts a call to the cluster with this caller's headers. */
    public <Q, R> ClientCall<Q, R> start(
            Channel channel, MethodDescriptor<Q, R> method, CallOptions options, ClientCall.Listener<R> listener) {
        ClientCall<Q, R> call = newCall(channel, method, options);
        call.start(listener, headers());
        return call;
    }

    <Q, R> ClientCall<Q, R> newCall(Channel channel, MethodDescriptor<Q, R> method, CallOptions options) {
        Context previous = context.attach();
        try {
            return channel.newCall(method, options);
        } finally {
            context.detach(previous);
        }
    }

    Metadata headers() {
        Metadata headers = new Metadata();
        identity.addTo(headers);
        if (requireLeader) {
            headers.put(REQUIRE_LEADER, "true");
        }
        if (!apiVersion.isEmpty()) {
            headers.put(API_VERSION, apiVersion);
        }
        return headers;
    }
}
