package dev.quoin.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.ManualClock;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.v2store.ReplicatedTrees;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipTest {

    private static final List<String> URLS = List.of("http://a:1");

    /** Else a learner would serve clients while its log has not come to its own addition. */
    @Test
    void learnerStatusReceivedOnJoiningHoldsUntilTheLogChangesIt() throws Exception {
        var emptyTree = new ReplicatedTrees(new ManualClock()).create();
        Membership membership = new Membership(() -> emptyTree);
        ClusterMember voter = new ClusterMember(1, URLS, false, "", List.of());
        ClusterMember learner = new ClusterMember(2, URLS, true, "", List.of());
        membership.joins(List.of(voter, learner));
        assertThat(membership.learner(1)).isFalse();
        assertThat(membership.learner(2)).isTrue();

        MapStore store = new MapStore();
        membership.add(store.begin(), learner);
        assertThat(membership.learner(2)).isTrue();
        membership.updateRaftAttributes(store.begin(), 2, URLS, false);
        assertThat(membership.learner(2)).isFalse();
        membership.remove(store.begin(), 2, Removal.REQUESTED);
        assertThat(membership.learner(2)).isFalse();
    }
}
