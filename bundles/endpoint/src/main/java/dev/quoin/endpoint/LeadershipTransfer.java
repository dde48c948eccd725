package dev.quoin.endpoint;

import dev.quoin.api.server.Member;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Lets the member hand leadership over while the others still reach it. */
@Component(service = LeadershipTransfer.class)
public final class LeadershipTransfer {

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Member member;

    /** Returns when that is done, or there is nothing to do; waits for two election time-outs at most. */
    void begin() {
        Member present = member;
        if (present != null) {
            present.handOver();
        }
    }
}
