package dev.quoin.v3.call;

import dev.quoin.api.operations.Absence;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.calls.ReadinessGate;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Holds the {@link Member} that the gRPC services call. The member may be bound or unbound while calls are in progress. */
@Component(service = MemberSlot.class)
public final class MemberSlot {

    private volatile @Nullable Member member;

    /** Names the bundles that the member lacks. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Absence absence;

    /** Binds the member that serves new calls. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            unbind = "clear")
    public void set(Member arrived) {
        member = arrived;
    }

    /** Unbinds a member, unless another has already replaced it. */
    public void clear(Member gone) {
        if (member == gone) {
            member = null;
        }
    }

    /** The member, or null while there is none. */
    public @Nullable Member get() {
        return member;
    }

    /** A gate that holds calls while this member starts. */
    public ReadinessGate newGate() {
        return new ReadinessGate(this::get, () -> absence);
    }

    /**
     * Returns the member that is to serve a call.
     *
     * @throws MemberException if no member is serving, or if {@code requireLeader} is set and it has no leader
     */
    public Member require(boolean requireLeader) throws MemberException {
        Member present = member;
        // The error must not be "no leader", on which Go clients cancel their watches permanently.
        if (present == null || !present.serving()) {
            throw stopped();
        }
        if (requireLeader && !present.hasLeader()) {
            throw new MemberException(EtcdError.NO_LEADER);
        }
        return present;
    }

    private MemberException stopped() {
        Absence known = absence;
        String reason = known == null ? "" : known.reason();
        return reason.isEmpty()
                ? new MemberException(EtcdError.STOPPED)
                : new MemberException(EtcdError.STOPPED, reason);
    }
}
