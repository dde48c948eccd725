package dev.quoin.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quoin.client.cache.Registrar;
import dev.quoin.client.keys.KeyRange;
import java.util.concurrent.CompletableFuture;

/**
 * A changing set of keys below a prefix, from {@link Client#registrationGroup}. Each is kept like a {@link Registration}, but they
 * share one lease and one watch. Keys that others have put below the prefix are left alone. Thread-safe.
 */
public final class RegistrationGroup implements AutoCloseable {
    private final Registrar registrar;
    private final ByteString prefix;

    private RegistrationGroup(Registrar registrar, ByteString prefix) {
        this.registrar = registrar;
        this.prefix = prefix;
    }

    static Registration.Builder<RegistrationGroup> builder(Client client, ByteString prefix) {
        return new Registration.Builder<>(
                client, KeyRange.ofPrefix(prefix), registrar -> new RegistrationGroup(registrar, prefix));
    }

    /** Adds or changes the key that consists of the prefix and a name, without waiting. The value is encoded as UTF-8. */
    public void put(String name, String value) {
        put(name, Keys.of(value));
    }

    /** Adds or changes the key that consists of the prefix and a name, without waiting. */
    public void put(String name, ByteString value) {
        registrar.put(key(name), requireNonNull(value));
    }

    /** Deletes the key of a name, without waiting. */
    public void remove(String name) {
        registrar.remove(key(name));
    }

    /** Does for the key of a name what {@link Registration#registered} does. */
    public CompletableFuture<Long> registered(String name) {
        return registrar.registered(key(name));
    }

    private ByteString key(String name) {
        return prefix.concat(Keys.of(name));
    }

    /** Deletes the keys, and waits up to a second for that. If the cluster cannot be reached, they expire. */
    @Override
    public void close() {
        registrar.close();
    }
}
