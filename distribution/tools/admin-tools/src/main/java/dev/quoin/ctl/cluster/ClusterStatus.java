package dev.quoin.ctl.cluster;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import dev.quoin.ctl.Commands;
import dev.quoin.shell.commands.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The comparison of all members, as {@code /quoin/cluster} returns it. */
record ClusterStatus(List<Member> members, List<Row> rows) {
    /** @param error why the member gave no report, or the empty string */
    record Member(String id, String name, String error, List<String> problems, List<String> notes) {
        Member {
            Stream.of(id, name, error).forEach(Objects::requireNonNull);
            problems = List.copyOf(problems);
            notes = List.copyOf(notes);
        }
    }

    /** @param values one for each member: null if it is unknown, and empty if the member does not have the entry */
    record Row(String section, String name, List<@Nullable String> values, boolean differs) {
        Row {
            Stream.<Object>of(section, name, values).forEach(Objects::requireNonNull);
        }
    }

    ClusterStatus {
        members = List.copyOf(members);
        for (Row row : rows) {
            if (row.values.size() != members.size()) {
                throw new IllegalArgumentException("a row does not have one value for each member");
            }
        }
    }

    static ClusterStatus parse(String json) throws IOException {
        try {
            return Objects.requireNonNull(new Gson().fromJson(json, ClusterStatus.class));
        } catch (RuntimeException e) {
            // Gson wraps the failure of a constructor in a plain RuntimeException.
            throw new IOException("its response is not a cluster status", e);
        }
    }

    /** Whether all members have reported, agree, and have no problem. */
    boolean isUniform() {
        return isComplete()
                && rows.stream().noneMatch(Row::differs)
                && members.stream().allMatch(member -> member.problems.isEmpty());
    }

    private boolean isComplete() {
        return rows.stream().noneMatch(row -> row.values.contains(null));
    }

    String json() {
        return new GsonBuilder().disableHtmlEscaping().create().toJson(this) + "\n";
    }

    String text() {
        TextTable table = new TextTable(
                Stream.concat(Stream.of("", "SECTION", "NAME"), members.stream().map(Member::name))
                        .map(Commands::printable)
                        .toArray(String[]::new));
        for (Row row : rows) {
            List<String> cells = new ArrayList<>(List.of(row.differs ? "*" : "", row.section, row.name));
            for (String value : row.values) {
                cells.add(value == null ? "?" : value.isEmpty() ? "-" : value);
            }
            table.row(cells.stream().map(Commands::printable).toArray(String[]::new));
        }
        StringBuilder text = new StringBuilder(table + "\n" + summary() + "\n");
        for (Member member : members) {
            Stream.concat(Stream.of(member.error).filter(error -> !error.isEmpty()), member.problems.stream())
                    .forEach(problem -> text.append(line("warning", member, problem)));
            member.notes.forEach(note -> text.append(line("note", member, note)));
        }
        return text.toString();
    }

    private static String line(String kind, Member member, String text) {
        return Commands.printable(kind + ": " + member.name + ": " + text) + "\n";
    }

    private String summary() {
        long differences = rows.stream().filter(Row::differs).count();
        if (differences > 0) {
            return differences + (differences == 1 ? " difference" : " differences")
                    + ", marked with * (- is absent, ? is not reported).";
        }
        return isComplete() ? "No differences." : "No differences in what is reported (? is not reported).";
    }
}
