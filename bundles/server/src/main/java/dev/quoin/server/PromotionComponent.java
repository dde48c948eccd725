package dev.quoin.server;

import dev.quoin.api.join.Joining;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.server.Ready;
import dev.quoin.server.concurrent.Repeater;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.config.DiscoverySource;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.SelfPromotion;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Has a serving learner with {@code --join} promoted, also after a restart, and tells the launcher when the member votes. */
@Component(
        service = {},
        immediate = true)
public final class PromotionComponent {
    private final MemberComponent member;
    private final DiscoverySource source;
    private final @Nullable Runnable voting;
    private final SelfPromotion promotion;
    private final Repeater steps;

    @Activate
    public PromotionComponent(
            @Reference MemberComponent member,
            @Reference DiscoverySource source,
            @Reference(target = "(quoin.role=" + Joining.VOTING + ")", cardinality = ReferenceCardinality.OPTIONAL)
                    @Nullable
                    Runnable voting) {
        this.member = member;
        this.source = source;
        this.voting = voting;
        promotion = new SelfPromotion(source::promote);
        steps = new Repeater(new ThreadExecutors(), "quoin-promotion", SelfPromotion.STEP_MILLIS, this::step);
    }

    /** It is optional, because a mandatory reference of this bundle counts as something that the member lacks. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindReady(Ready ready) {
        if (source.joinSettings().isSet()) {
            steps.wake();
        }
    }

    void unbindReady(Ready ready) {
        promotion.cancel();
    }

    private boolean step() {
        EtcdServer server = member.status().running();
        if (server == null || !server.ready()) {
            return false;
        }
        long leader = server.loop().leader();
        // A follower of etcd 3.4 with authentication lets a promotion time out, so the leader is asked first.
        List<ClusterMember> members = server.state().membership().members().stream()
                .sorted(Comparator.comparing(each -> each.id() != leader))
                .toList();
        PeerTransport peers = server.peers().transport();
        if (promotion.step(
                server.headers().memberId(), members, id -> peers.activeSince(id) != 0 && peers.isReachedBy(id))) {
            return true;
        }
        if (voting != null) {
            voting.run();
        }
        return false;
    }

    @Deactivate
    void stop() {
        steps.close();
        promotion.cancel();
    }
}
