package dev.quoin.api.auth;

import dev.quoin.api.backend.StateStore;
import java.io.IOException;
import org.osgi.annotation.versioning.ProviderType;

/** Opens the users, roles and tokens of a member. */
@ProviderType
public interface AuthStores {
    /**
     * Reads the three auth buckets of a store, and the key files that the options name.
     *
     * @throws IOException also for options that cannot be used; the message names the flag
     */
    AuthStore open(StateStore store, AuthOptions options) throws IOException;
}
