package dev.quoin.launcher.framework;

import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** Finds a service by interface name, regardless of class loader: the launcher may see another such class, or none. */
public final class NamedService {
    private NamedService() {}

    public static Optional<ServiceReference<?>> find(BundleContext context, String type) {
        return find(context, type, "");
    }

    /** {@code filter} is in OSGi's syntax; empty for any service of the type. */
    public static Optional<ServiceReference<?>> find(BundleContext context, String type, String filter) {
        try {
            ServiceReference<?>[] references = context.getAllServiceReferences(type, filter.isEmpty() ? null : filter);
            return references == null ? Optional.empty() : Optional.of(references[0]);
        } catch (InvalidSyntaxException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
