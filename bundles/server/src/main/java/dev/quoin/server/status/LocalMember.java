package dev.quoin.server.status;

import dev.quoin.api.server.FilterState;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.Releases;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/**
 * One run of this member, as the comparison with other members needs it. The suppliers do not block.
 *
 * @param gate supplies why requests wait for the deployment, or the empty string
 * @param authenticators supplies the state of each authenticator by its name
 */
public record LocalMember(
        long id,
        long clusterId,
        Supplier<List<ClusterMember>> members,
        MemberInquiry inquiry,
        Supplier<String> engine,
        Supplier<List<FilterState>> filters,
        Supplier<String> gate,
        Supplier<Map<String, String>> authenticators) {

    /** Returns the sections that the server knows without asking another bundle. */
    Report report() {
        Map<String, String> member = Map.of("release", "Quoin " + Releases.OWN, "engine", engine.get());
        if (!gate.get().isEmpty()) {
            // The member serves no request, and does not know yet which plugins it will have.
            return Report.of(Map.of(Report.MEMBER, member, Report.GATE, Map.of("deployment", "waiting")));
        }
        Map<String, String> states = new HashMap<>();
        for (FilterState filter : filters.get()) {
            states.put(
                    filter.name().isEmpty() ? filter.bundle() : filter.bundle() + " (" + filter.name() + ")",
                    filter.condition().name().toLowerCase(Locale.ROOT) + (filter.required() ? ", required" : ""));
        }
        return Report.of(Map.of(
                Report.MEMBER,
                member,
                Report.GATE,
                Map.of(),
                Report.FILTERS,
                states,
                Report.AUTHENTICATORS,
                authenticators.get()));
    }
}
