package dev.quoin.api.status;

import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A service that adds to the status of this member, which {@code quoin cluster status} and the console show. Other
 * members can read the status on the peer port, so it must not contain secrets.
 *
 * <p>The member calls the methods every few seconds and for each query, one call at a time, on a thread dedicated to
 * this source. After two seconds the member uses the previous result. A source that throws, or whose call has not
 * returned after 30 seconds, is reported as a problem. The member keeps up
 * to 32 sections, 1,024 entries, 64 problems and 64 notes of all sources together, and 500 characters of each text.
 */
@ConsumerType
public interface StatusSource {
    /**
     * A service property. While a source has it, the check {@code bundles} of {@code /readyz} fails with the property's
     * value as its reason. Use it for a fault of this member alone, and never for the outage of a service that all
     * members depend on.
     */
    String NOT_READY = "quoin.not-ready";

    /**
     * Returns what should be the same on all members: for each section, its values by name. A section is compared
     * between the members that report it, so return an empty section to say that this member has none of its entries.
     * The sections {@code member}, {@code bundles}, {@code filters} and {@code authenticators} are Quoin's own.
     */
    default Map<String, Map<String, String>> sections() {
        return Map.of();
    }

    /** Returns each thing that an operator should correct. A problem does not affect readiness. */
    default List<Problem> problems() {
        return List.of();
    }

    /** Returns sentences that explain the status and call for no action. */
    default List<String> notes() {
        return List.of();
    }
}
