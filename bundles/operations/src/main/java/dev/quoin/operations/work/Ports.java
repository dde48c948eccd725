package dev.quoin.operations.work;

import dev.quoin.api.endpoint.PortsOpen;
import java.util.Collection;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** The endpoint's listeners. They open on a thread of their own, after their component is active. */
public record Ports(BundleContext context) {
    public boolean open() {
        boolean open = false;
        for (ServiceReference<PortsOpen> reference : references()) {
            PortsOpen ports = context.getService(reference);
            open = ports != null && ports.getAsBoolean();
            context.ungetService(reference);
        }
        return open;
    }

    boolean belongTo(Bundle bundle) {
        return references().stream().anyMatch(reference -> bundle.equals(reference.getBundle()));
    }

    private Collection<ServiceReference<PortsOpen>> references() {
        try {
            return context.getServiceReferences(PortsOpen.class, null);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
