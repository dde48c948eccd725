package dev.quoin.client.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.util.Map;

/** The channel of a client: adds failover and the authentication token to every call. */
final class FailoverChannel extends Channel {
    final Endpoints endpoints;
    final Transport transport;
    final Tokens tokens;
    final Probes probes;
    final long failoverNanos;
    final int maxSendBytes;

    FailoverChannel(Map<String, Channel> channels, Transport transport, Settings settings) {
        this.transport = transport;
        tokens = new Tokens(this, transport, settings);
        probes = new Probes(tokens, settings);
        endpoints = new Endpoints(channels, transport, probes, settings);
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
