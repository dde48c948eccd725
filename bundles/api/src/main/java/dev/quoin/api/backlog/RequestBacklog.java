package dev.quoin.api.backlog;

import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/** The requests that wait in the sockets of the client and peer ports, because the threads that read them are busy. */
@ProviderType
public interface RequestBacklog {

    /**
     * Returns a stage that completes when the connections have been read once more, so that what had arrived before this call has
     * been handed on. It also completes when the ports close. Any thread may call this, and it does not block.
     */
    CompletionStage<Void> whenRead();
}
