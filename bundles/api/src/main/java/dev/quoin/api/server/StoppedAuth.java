package dev.quoin.api.server;

import com.google.protobuf.Message;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;

/** Refuses every call with {@link EtcdError#STOPPED}. */
final class StoppedAuth implements AuthRequests {
    @Override
    public boolean enabled() {
        return true;
    }

    @Override
    public void requireRoot(Caller caller, String action, Reply<String> reply) {
        reply.failed(new MemberException(EtcdError.STOPPED));
    }

    @Override
    public void authenticate(AuthenticateRequest request, Reply<AuthenticateResponse> reply) {
        reply.failed(new MemberException(EtcdError.STOPPED));
    }

    @Override
    public <T extends Message> void manage(Caller caller, Message request, T response, Reply<T> reply) {
        reply.failed(new MemberException(EtcdError.STOPPED));
    }
}
