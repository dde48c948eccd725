package dev.quoin.server.admission;

import dev.quoin.server.bootstrap.ListedPlace;
import dev.quoin.server.membership.ClusterMember;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the {@link Planner} tells a member to do next. */
sealed interface Step {

    /** Returns why the member is not ready while this step is due, or the empty string. */
    default String problem() {
        return "";
    }

    /** There is nothing to do. */
    record Serve() implements Step {}

    /** Wait for an obstacle to go. A member that has caught up serves meanwhile, unless that is {@link Obstacle#NOT_ASKED}. */
    record Wait(Obstacle obstacle, String problem) implements Step {}

    /** Keep the data, and serve no client. With a step {@code meanwhile}, the member takes that too, and admits others. */
    record StandApart(String problem, @Nullable Step meanwhile) implements Step {}

    /** Set the data aside, and join anew. */
    record SetAside(String problem) implements Step {}

    /** Refuse to start. A running member starts again, so that its log stands still while it is judged. */
    record Refuse(String problem) implements Step {}

    /** Stop as a member that was removed. */
    record Stop(String problem) implements Step {}

    /** Continue as the only member, as an operator has asked. */
    record Force() implements Step {}

    /** Delete the operator's request to continue alone. */
    record DropForce(String reason) implements Step {}

    /** Tell the others that this member, which has no data, is prepared to bootstrap this cluster. */
    record Propose(long clusterId, String problem) implements Step {}

    /** Forget the ID that this member has drawn. */
    record DrawId() implements Step {}

    /** Create a log, and take this place. */
    record Begin(ListedPlace place) implements Step {}

    /** Ask the voter at this peer URL for the next change that makes this member a voter. */
    record AskToJoin(String url, String problem) implements Step {}

    /** Ask for this learner's promotion at these client URLs, as {@code --join} does. */
    record AskAsClient(List<String> urls, String problem) implements Step {}

    /** Record this entry of the member, once one of the members at the URLs {@code witnesses} has reached it. */
    record Announce(ClusterMember entry, List<String> witnesses, String problem) implements Step {}

    record Add(ClusterMember member, boolean beyondLimit) implements Step {}

    record Promote(ClusterMember learner) implements Step {}

    record Remove(ClusterMember member, String reason) implements Step {}

    /** Let another voter lead, which then removes this one. */
    record HandOver() implements Step {}
}
