package dev.quoin.api.forwarding;

import dev.quoin.api.snapshot.DatabaseImage;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.function.LongConsumer;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of a {@link DatabaseImage}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingDatabaseImage implements DatabaseImage {

    /** Creates a wrapper. */
    protected ForwardingDatabaseImage() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract DatabaseImage delegate();

    @Override
    public long size() {
        return delegate().size();
    }

    @Override
    public void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException {
        delegate().writeTo(target, progress);
    }
}
