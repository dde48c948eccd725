package dev.quoin.client.service;

import dev.quoin.client.Client;
import dev.quoin.client.Logins;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.Tokens;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.grpc.caller.CallerOptions;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Builds each user's client directly on the member's channel, so that it has no identity but that user's. */
record MemberLogins(Channel member) implements Logins {

    @Override
    public Client withCertificate(String commonName) {
        return Client.over(ClientInterceptors.intercept(member, new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return next.newCall(method, options.withOption(CallerOptions.COMMON_NAME, commonName));
            }
        }));
    }

    @Override
    public CompletableFuture<Client> withPassword(String user, String password) {
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
        Client anonymous = Client.over(member);
        CompletableFuture<AuthenticateResponse> login = anonymous.call(AuthGrpc.getAuthenticateMethod(), request);
        CompletableFuture<Client> result = new CompletableFuture<>();
        Calls.onDone(login, (response, failure) -> {
            anonymous.close();
            if (failure != null && !Tokens.isDisabled(failure)) {
                result.completeExceptionally(failure);
                return;
            }
            Client client = Client.builder()
                    .channels(List.of(member))
                    .credentials(user, password)
                    .token(failure == null ? response.getToken() : "")
                    .build();
            if (!result.complete(client)) {
                client.close();
            }
        });
        Calls.onDone(result, (client, failure) -> login.cancel(false));
        return result;
    }
}
