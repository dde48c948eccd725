package dev.quoin.endpoint;

import dev.quoin.api.operations.Absence;
import dev.quoin.api.server.Member;
import dev.quoin.calls.ReadinessGate;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** The gate of the client listeners. Without a member, as in a proxy, it is always open. */
@Component(service = ClientGate.class)
public final class ClientGate {
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Member member;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Absence absence;

    final ReadinessGate gate = new ReadinessGate(() -> member, () -> absence);
}
