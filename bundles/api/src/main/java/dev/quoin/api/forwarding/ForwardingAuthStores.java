package dev.quoin.api.forwarding;

import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.AuthStores;
import dev.quoin.api.backend.StateStore;
import java.io.IOException;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of {@link AuthStores}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingAuthStores implements AuthStores {

    /** Creates a wrapper. */
    protected ForwardingAuthStores() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract AuthStores delegate();

    @Override
    public AuthStore open(StateStore store, AuthOptions options) throws IOException {
        return delegate().open(store, options);
    }
}
