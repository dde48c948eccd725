package dev.quoin.auth;

import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.AuthStores;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Clock;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Opens {@link BucketAuthStore}s. */
@Component(service = AuthStores.class)
public final class BucketAuthStores implements AuthStores {
    private final Clock clock;
    private final Supplier<RandomGenerator> random;

    @Activate
    public BucketAuthStores(@Reference Clock clock) {
        this(clock, SecureRandom::new);
    }

    /** With another source of salts and tokens, which several threads use. */
    public BucketAuthStores(Clock clock, Supplier<RandomGenerator> random) {
        this.clock = clock;
        this.random = random;
    }

    @Override
    public AuthStore open(StateStore store, AuthOptions options) throws IOException {
        return new BucketAuthStore(store, options, clock, random);
    }
}
