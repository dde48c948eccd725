package dev.quoin.endpoint;

import dev.quoin.api.server.Member;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Lets a leader transfer its leadership before the listeners close, while its peers can still reach it. */
@Component(service = LeadershipTransfer.class)
public final class LeadershipTransfer {

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Member member;

    /** Blocks until the transfer is over, for two election timeouts at most. Does nothing on a follower. */
    void begin() {
        Member present = member;
        if (present != null) {
            present.handOver();
        }
    }
}
