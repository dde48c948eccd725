package dev.quoin.api.operations;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** Names the bundles that the member lacks, for the error text of a refused request. Thread-safe and non-blocking. */
@ProviderType
public interface Absence {

    /** Returns the symbolic names of the bundles that the member needs and that are not running. */
    List<String> missing();

    /** Returns why the member is unavailable and how to restore it, for a client to read; empty if no reason is known. */
    String reason();

    /** Returns whether a bundle is being replaced, in which case missing services are expected to return shortly. */
    boolean replacing();

    /** Returns the components of running bundles that failed to activate, a line each with the bundle, the component and the exception's class. */
    List<String> failedComponents();

    /** Returns the bundles that were stopped by command and have not started since, by symbolic name. */
    List<String> stopped();
}
