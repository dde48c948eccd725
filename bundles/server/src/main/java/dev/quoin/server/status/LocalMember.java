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
 * @param authenticators supplies the state of each authenticator by its name
 */
public record LocalMember(
        long id,
        long clusterId,
        Supplier<List<ClusterMember>> members,
        MemberInquiry inquiry,
        Supplier<String> engine,
        Supplier<List<FilterState>> filters,
        Supplier<Map<String, String>> authenticators) {

    /** Returns the sections that the server knows without asking another bundle. */
    Report report() {
        Map<String, String> states = new HashMap<>();
        for (FilterState filter : filters.get()) {
            states.put(
                    filter.name().isEmpty() ? filter.bundle() : filter.bundle() + " (" + filter.name() + ")",
                    filter.condition().name().toLowerCase(Locale.ROOT) + (filter.required() ? ", required" : ""));
        }
        return Report.of(Map.of(
                Report.MEMBER, Map.of("release", "Quoin " + Releases.OWN, "engine", engine.get()),
                Report.FILTERS, states,
                Report.AUTHENTICATORS, authenticators.get()));
    }
}
