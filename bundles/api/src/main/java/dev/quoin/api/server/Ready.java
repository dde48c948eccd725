package dev.quoin.api.server;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A service that is registered only while the member serves clients. It appears once the member has found a leader and
 * has applied the log entry that publishes its name and client URLs.
 */
@ProviderType
public interface Ready {

    /** Returns the member that is ready. */
    Member member();
}
