package dev.quoin.peer;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.gocompat.netty.Gate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * Cuts this member off from the others while there is a {@link Runnable} with {@code quoin.role=isolated} among the services,
 * as a fault that tests make: here those that it opens to them. The bundle {@code endpoint} cuts those that they open to it.
 */
@Component(service = Isolation.class)
public final class Isolation {
    private final Gate gate = new Gate();

    @Reference(
            target = "(quoin.role=" + ServiceRoles.ISOLATED + ")",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindIsolated(Runnable marker) {
        gate.cut();
    }

    void unbindIsolated(Runnable marker) {
        gate.open();
    }

    Gate gate() {
        return gate;
    }
}
