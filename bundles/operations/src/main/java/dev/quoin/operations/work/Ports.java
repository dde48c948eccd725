package dev.quoin.operations.work;

import dev.quoin.api.endpoint.ServiceRoles;
import java.util.Collection;
import java.util.function.BooleanSupplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** The endpoint's listeners. They open on a thread of their own, after their component is active. */
public record Ports(BundleContext context) {
    public boolean open() {
        boolean open = false;
        for (ServiceReference<BooleanSupplier> reference : references()) {
            BooleanSupplier ports = context.getService(reference);
            open = ports != null && ports.getAsBoolean();
            context.ungetService(reference);
        }
        return open;
    }

    boolean belongTo(Bundle bundle) {
        return references().stream().anyMatch(reference -> bundle.equals(reference.getBundle()));
    }

    /** Looks the service up by role, since older versions of the endpoint do not register it as {@code PortsOpen}. */
    private Collection<ServiceReference<BooleanSupplier>> references() {
        try {
            return context.getServiceReferences(BooleanSupplier.class, "(quoin.role=" + ServiceRoles.PORTS_OPEN + ")");
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
