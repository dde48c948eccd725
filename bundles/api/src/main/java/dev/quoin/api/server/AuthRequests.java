package dev.quoin.api.server;

import com.google.protobuf.Message;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import org.osgi.annotation.versioning.ProviderType;

/** The Auth service of the v3 API, and the check that edges need for routes of their own. */
@ProviderType
public interface AuthRequests {
    /** Refuses everything: the member is not serving. */
    AuthRequests STOPPED = new StoppedAuth();

    /** Whether authentication is enabled, as far as this member has applied the log; true while that is not known. */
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
     * Any other method of the service, chosen by the type of the request.
     *
     * @param response the default instance of the method's response
     * @throws IllegalArgumentException if the request is not one of the Auth service
     */
    <T extends Message> void manage(Caller caller, Message request, T response, Reply<T> reply);
}
