package dev.quoin.api.forwarding;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A base class for a wrapper of a storage engine. It forwards each call to {@link #delegate()}.
 *
 * <p>The wrapper is an engine with a name of its own, and references the wrapped one by the service property {@link
 * #NAME}. If it makes keys longer, it lowers {@link #keyBytesMax}.
 */
@ConsumerType
public abstract class ForwardingBackendFactory implements BackendFactory {

    /** Creates a wrapper. */
    protected ForwardingBackendFactory() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract BackendFactory delegate();

    /** Returns the wrapper's own name, which differs from that of the wrapped engine. */
    @Override
    public abstract String name();

    @Override
    public boolean durable() {
        return delegate().durable();
    }

    /**
     * Returns null, so that members exchange this engine's stores as records. With the wrapped engine's format, the files of one engine
     * would be opened by the other. A subclass may return a format of its own, if {@link ForwardingBackendSnapshot#files} names the same.
     */
    @Override
    public @Nullable String fileFormat() {
        return null;
    }

    @Override
    public int keyBytesMax() {
        return delegate().keyBytesMax();
    }

    @Override
    public Backend open(Path directory) throws BackendException {
        return delegate().open(directory);
    }
}
