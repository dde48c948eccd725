package dev.quoin.server.status;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.Problem.Code;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Compares the reports of the members. A member that has not reported a section takes no part in its comparison. */
final class Comparison {
    /** The value that {@code operations} reports for a running bundle of the release. Such rows are shown only if they differ. */
    private static final String STANDARD = "standard";

    private final List<ClusterMember> members;
    private final Map<Long, Report> reports;

    /** @param reports by member ID; a member that has not answered has none */
    Comparison(List<ClusterMember> members, Map<Long, Report> reports) {
        this.members =
                members.stream().sorted(Comparator.comparing(Comparison::name)).toList();
        this.reports = reports;
    }

    private static String name(ClusterMember member) {
        return member.started() ? member.name() : MemberIds.hex(member.id());
    }

    private Report report(long id) {
        return reports.getOrDefault(id, Report.EMPTY);
    }

    /** Returns a problem for each filter that is in force on another member, and that requests to this one do not meet. */
    List<Problem> missingFilters(long id) {
        return missing(id, Report.FILTERS, Code.FILTERS, "request filter", "serves requests without it");
    }

    List<Problem> missingAuthenticators(long id) {
        return missing(id, Report.AUTHENTICATORS, Code.AUTHENTICATORS, "authenticator", "does not accept its users");
    }

    private List<Problem> missing(long id, String section, Code code, String kind, String effect) {
        Map<String, String> own = report(id).sections().get(section);
        // During a rollout the members differ by design.
        if (own == null || report(id).section(Report.DEPLOYMENT).containsKey(Report.ROLLOUT)) {
            return List.of();
        }
        Map<String, List<String>> holders = new TreeMap<>();
        for (ClusterMember member : members) {
            report(member.id()).section(section).forEach((plugin, state) -> {
                boolean inForce = !state.startsWith("idle") && !state.equals("waiting") && !state.equals("missing");
                if (inForce && own.keySet().stream().noneMatch(mine -> same(mine, plugin))) {
                    holders.computeIfAbsent(plugin, key -> new ArrayList<>()).add(name(member));
                }
            });
        }
        return holders.entrySet().stream()
                .map(entry -> "lacks the " + kind + " " + entry.getKey() + " that runs on "
                        + String.join(", ", entry.getValue()) + ", and " + effect
                        + "; install and configure it on all members or on none")
                .map(code::with)
                .toList();
    }

    /** A filter that has not started yet is known only by its bundle. */
    private static boolean same(String one, String other) {
        return one.equals(other) || one.startsWith(other + " (") || other.startsWith(one + " (");
    }

    List<Problem> problems(long id) {
        return Stream.of(
                        missingFilters(id),
                        missingAuthenticators(id),
                        report(id).problems())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the body of {@link StatusPages#CLIENT_PATH}. */
    JsonObject json() {
        JsonArray described = new JsonArray();
        members.forEach(member -> described.add(describe(member)));
        JsonArray rows = new JsonArray();
        names().forEach((section, names) -> names.forEach(name -> addRow(rows, section, name)));
        JsonObject json = new JsonObject();
        json.add("members", described);
        json.add("rows", rows);
        return json;
    }

    private JsonObject describe(ClusterMember member) {
        String error = member.started()
                ? "gives no status at " + String.join(", ", member.peerUrls()) + "; it is down, starting or cut off"
                : "has been added, and has not started";
        Gson gson = new Gson();
        JsonObject json = new JsonObject();
        json.addProperty("id", MemberIds.hex(member.id()));
        json.addProperty("name", name(member));
        json.addProperty("error", reports.containsKey(member.id()) ? "" : error);
        Report.addProblems(json, problems(member.id()));
        json.add("notes", gson.toJsonTree(report(member.id()).notes()));
        return json;
    }

    /** The names in each section on any member, with Quoin's own sections first. */
    private Map<String, Set<String>> names() {
        Map<String, Set<String>> names = new LinkedHashMap<>();
        names.put(Report.MEMBER, new LinkedHashSet<>(List.of("release", "engine")));
        Stream.of(Report.BUNDLES, Report.FILTERS, Report.AUTHENTICATORS)
                .forEach(section -> names.put(section, new TreeSet<>()));
        for (ClusterMember member : members) {
            report(member.id())
                    .sections()
                    .forEach((section, entries) -> names.computeIfAbsent(section, key -> new TreeSet<>())
                            .addAll(entries.keySet()));
        }
        return names;
    }

    /** A value is null if it is unknown, and empty if the member does not have the entry. */
    private void addRow(JsonArray rows, String section, String name) {
        JsonArray values = new JsonArray();
        Set<String> known = new HashSet<>();
        for (ClusterMember member : members) {
            Map<String, String> entries = report(member.id()).sections().get(section);
            if (entries == null || (section.equals(Report.MEMBER) && !entries.containsKey(name))) {
                values.add(JsonNull.INSTANCE);
            } else {
                String value = entries.getOrDefault(name, "");
                values.add(value);
                known.add(value);
            }
        }
        if (section.equals(Report.BUNDLES) && known.equals(Set.of(STANDARD))) {
            return;
        }
        JsonObject row = new JsonObject();
        row.addProperty("section", section);
        row.addProperty("name", name);
        row.add("values", values);
        row.addProperty("differs", known.size() > 1);
        rows.add(row);
    }
}
