package dev.quoin.api.login;

import dev.quoin.api.server.Caller;
import dev.quoin.api.server.Reply;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Describes and ends logins. The member checks the caller's credentials as for any request, but no request filter takes part. The
 * methods are thread-safe and do not block.
 */
@ProviderType
public interface Logins {
    /**
     * What the member knows of a caller.
     *
     * @param enabled whether authentication is enabled
     * @param user empty while authentication is disabled, and for a caller without credentials
     * @param root whether the caller may do what root may
     * @param revision the auth revision, which rises with every change of a user or a role
     */
    record Description(boolean enabled, String user, boolean root, long revision) {}

    /** Describes a caller by this member's state. It fails for an invalid token, and only that is recorded in the audit log. */
    void describe(Caller caller, Reply<Description> reply);

    /**
     * Makes the running members refuse the caller's token, and end the streams that were opened with it.
     *
     * @param reply takes the caller's user name; empty if there was no login to end
     */
    void end(Caller caller, Reply<String> reply);
}
