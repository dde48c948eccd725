package dev.quoin.api.server;

import com.google.protobuf.Message;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The Auth service of the v3 API, and a check for the root role that handlers can use to protect their own routes. The
 * methods are thread-safe and do not block.
 */
@ProviderType
public interface AuthRequests {
    /** The implementation for a member that is not serving, which refuses every request. */
    AuthRequests STOPPED = new StoppedAuth();

    /** Returns whether authentication is enabled, as far as this member has applied the log; true while that is not known. */
    boolean enabled();

    /**
     * Succeeds if authentication is disabled or the caller has the root role, and fails with etcd's error otherwise.
     *
     * @param action what the caller wants, such as a path; for the audit log
     * @param reply takes the caller's user name, which is empty while authentication is disabled
     */
    void requireRoot(Caller caller, String action, Reply<String> reply);

    /** Exchanges a password for a token. */
    void authenticate(AuthenticateRequest request, Reply<AuthenticateResponse> reply);

    /**
     * Executes any RPC of the Auth service other than {@code Authenticate}. The type of the request selects the RPC.
     *
     * @param response the default instance of the method's response
     * @throws IllegalArgumentException if the request is not one of the Auth service
     */
    <T extends Message> void manage(Caller caller, Message request, T response, Reply<T> reply);
}
