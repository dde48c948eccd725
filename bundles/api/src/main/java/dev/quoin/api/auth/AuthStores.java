package dev.quoin.api.auth;

import dev.quoin.api.backend.StateStore;
import java.io.IOException;
import org.osgi.annotation.versioning.ConsumerType;

/** Opens the users, roles and tokens of a member. */
@ConsumerType
public interface AuthStores {
    /**
     * Loads the users and roles from a store, and reads the key files that the options name. This method blocks. The
     * caller must close the result.
     *
     * @throws IOException if reading fails, or if an option is invalid, in which case the message names the flag
     */
    AuthStore open(StateStore store, AuthOptions options) throws IOException;
}
