package dev.quoin.api.v2store;

import org.osgi.annotation.versioning.ProviderType;

/** A registered watch. */
@ProviderType
public interface V2Watch {

    /** Removes the watch; does nothing if it has ended. Any thread. */
    void cancel();
}
