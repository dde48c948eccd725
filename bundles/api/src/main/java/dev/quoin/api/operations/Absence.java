package dev.quoin.api.operations;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** Names the bundles that the member lacks, for the error text of a refused request. Thread-safe and non-blocking. */
@ProviderType
public interface Absence {

    /** Bundles that the member needs and that do not run, by symbolic name. */
    List<String> missing();

    /** Why the member is unavailable and how to restore it, for a client to read; empty if no reason is known. */
    String reason();

    /** Whether a bundle is being replaced just now: what is gone will be back in a moment. */
    boolean replacing();

    /** The components of running bundles that failed to activate, a line each with the bundle, the component and the cause. */
    default List<String> failedComponents() {
        return List.of();
    }

    /** The bundles that were stopped by command and have not started since, by symbolic name. */
    default List<String> stopped() {
        return List.of();
    }
}
