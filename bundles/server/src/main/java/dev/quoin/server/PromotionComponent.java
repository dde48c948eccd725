package dev.quoin.server;

import dev.quoin.api.join.Joining;
import dev.quoin.api.server.Ready;
import dev.quoin.server.admission.AutomaticMembership;
import dev.quoin.server.concurrent.Repeater;
import dev.quoin.server.concurrent.ThreadExecutors;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Tells the launcher when a member with {@code --members} or {@code --join} votes at its current address. */
@Component(
        service = {},
        immediate = true)
public final class PromotionComponent {
    private final MemberComponent member;

    private final @Nullable Runnable voting;

    private final Repeater steps;

    @Activate
    public PromotionComponent(
            @Reference MemberComponent member,
            @Reference(target = "(quoin.role=" + Joining.VOTING + ")", cardinality = ReferenceCardinality.OPTIONAL)
                    @Nullable
                    Runnable voting) {
        this.member = member;

        this.voting = voting;

        steps = new Repeater(
                new ThreadExecutors(), "quoin-promotion", AutomaticMembership.PROMOTION_MILLIS, this::step);
    }

    /** It is optional, because a mandatory reference of this bundle counts as something that the member lacks. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindReady(Ready ready) {
        if (voting != null) {
            steps.wake();
        }
    }

    void unbindReady(Ready ready) {}

    private boolean step() {
        EtcdServer server = member.status().running();
        if (server == null || !server.ready()) {
            return false;
        }
        if (!server.services().automatic().hasJoined()) {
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
    }
}
