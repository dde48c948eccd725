package dev.quoin.api.forwarding;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.storage.Stores;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of {@link Stores}, and so of every storage engine. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingStores implements Stores {

    /** Creates a wrapper. */
    protected ForwardingStores() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract Stores delegate();

    @Override
    public Backend open(BackendFactory engine, Path directory) throws BackendException {
        return delegate().open(engine, directory);
    }

    /** Forwards the call, unless the subclass overrides {@link #open} and not this method. Then it returns false. */
    @Override
    public boolean keepsFileFormat() {
        return !Overrides.wouldBypass(this, "keepsFileFormat", "open")
                && delegate().keepsFileFormat();
    }
}
