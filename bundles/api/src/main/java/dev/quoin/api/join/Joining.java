package dev.quoin.api.join;

import dev.quoin.api.discovery.DiscoveryException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Makes the membership changes with which a member joins a running cluster. The methods do not block, and may be called from any thread.
 * Their futures fail with a {@link DiscoveryException}, and cancelling one ends its work.
 */
@ProviderType
public interface Joining {
    /** The {@code quoin.role} of the launcher's {@code Runnable}, which is run when a member with {@code --join} serves as a voter. */
    String VOTING = "voting";

    /**
     * The {@code quoin.role} of a service through which an application makes the calls with its own TLS settings and credentials. It is a
     * {@code BiFunction} from a list of an endpoint and a gRPC method's full name, and the request's bytes, to a future of the response's
     * bytes. The message of a failure is the status code's name, a colon, a space and the description.
     */
    String TRANSPORT = "join-transport";

    /** Checks that the new member can work with the others. */
    @FunctionalInterface
    interface PeerCheck {
        /** Throws if it cannot. It gets the members in the form of {@code --initial-cluster}, and may block. */
        void check(String members) throws DiscoveryException;
    }

    /**
     * Adds a member as a learner, unless an earlier attempt has done so, and completes when {@code peers} has passed. It waits for as long
     * as the cluster cannot take a member. If the check keeps failing, the learner that it has added is removed again.
     */
    CompletableFuture<String> add(JoinSettings settings, String name, List<String> peerUrls, PeerCheck peers);

    /** Asks once for a learner's promotion, at the preferred endpoints and then at those of the settings. */
    CompletableFuture<Void> promote(JoinSettings settings, long memberId, List<String> preferred);
}
