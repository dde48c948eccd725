package dev.quoin.api.forwarding;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.snapshot.DatabaseImage;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.StoredImage;
import java.io.IOException;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of {@link DatabaseImages}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingDatabaseImages implements DatabaseImages {

    /** Creates a wrapper. */
    protected ForwardingDatabaseImages() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract DatabaseImages delegate();

    @Override
    public DatabaseImage prepare(BackendSnapshot snapshot) throws IOException {
        return delegate().prepare(snapshot);
    }

    @Override
    public StoredImage read(Path file) throws IOException {
        return delegate().read(file);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #read} or {@link #verifyDigest} and not this method. Then
     * it uses that override.
     */
    @Override
    public StoredImage readVerified(Path file) throws IOException {
        if (Overrides.wouldBypass(this, "readVerified", "read", "verifyDigest")) {
            return DatabaseImages.super.readVerified(file);
        }
        return delegate().readVerified(file);
    }

    @Override
    public boolean verifyDigest(Path file) throws IOException {
        return delegate().verifyDigest(file);
    }
}
