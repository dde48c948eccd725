package dev.quoin.api.v2store;

import org.osgi.annotation.versioning.ConsumerType;

/** A registered watch. */
@ConsumerType
public interface V2Watch {

    /** Cancels the watch, or does nothing if it has already ended. Any thread may call this method. */
    void cancel();
}
