package dev.quoin.client.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;

/** The channel of a client: adds failover and the authentication token to every call. */
final class FailoverChannel extends Channel {
    final Endpoints endpoints;
    final Transport transport;
    final Tokens tokens;
    final long failoverNanos;
    final int maxSendBytes;

    FailoverChannel(Endpoints endpoints, Transport transport, Settings settings) {
        this.endpoints = endpoints;
        this.transport = transport;
        tokens = new Tokens(this, transport, settings);
        failoverNanos = settings.failoverTimeout.toNanos();
        maxSendBytes = settings.maxSendBytes;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return new FailoverCall<>(this, method, options);
    }

    @Override
    public String authority() {
        return endpoints.current().channel.authority();
    }
}
