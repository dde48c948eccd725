package dev.quoin.api.forwarding;

import dev.quoin.api.snapshot.StoredImage;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of a {@link StoredImage}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingStoredImage extends ForwardingBackendSnapshot implements StoredImage {

    /** Creates a wrapper. */
    protected ForwardingStoredImage() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    @Override
    protected abstract StoredImage delegate();

    @Override
    public List<String> unknownBuckets() {
        return delegate().unknownBuckets();
    }
}
