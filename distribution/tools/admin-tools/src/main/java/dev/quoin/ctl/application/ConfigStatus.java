package dev.quoin.ctl.application;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import dev.quoin.client.Keys;
import dev.quoin.ctl.Commands;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.shell.commands.TextTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cluster's configurations beside the reports of the frameworks. The bundle {@code config} documents their format. */
final class ConfigStatus {
    record Report(String framework, String prefix, String problem, int omitted, List<Entry> configurations) {}

    record Entry(String pid, long seen, long revision, String state, String reason) {}

    /** A revision is 0 where there is none. */
    record Row(String pid, long latest, String framework, String uuid, long revision, String state, String reason) {}

    private final String prefix;
    private final Map<String, Long> latest = new TreeMap<>();
    private final Consumer<String> warnings;
    private final List<Row> rows = new ArrayList<>();

    ConfigStatus(String prefix, List<KeyValue> keys, Consumer<String> warnings) {
        this.prefix = prefix;
        this.warnings = warnings;
        keys.forEach(key -> latest.put(rest(key, prefix), key.getModRevision()));
    }

    private static String rest(KeyValue entry, String prefix) {
        return entry.getKey().substring(Keys.of(prefix).size()).toStringUtf8();
    }

    void addReports(String statusPrefix, List<KeyValue> entries) {
        int frameworks = 0;
        for (KeyValue entry : entries) {
            Report report = parse(entry);
            if (report == null) {
                warnings.accept("ignored " + Keys.quoted(entry.getKey()) + ": it is not a framework's report");
            } else if (report.prefix().equals(prefix)) {
                add(rest(entry, statusPrefix), report);
                frameworks++;
            }
        }
        if (frameworks == 0) {
            warnings.accept("no framework reports on " + prefix + "; a framework needs the feature cluster-config, and"
                    + " permission to write under " + statusPrefix);
            latest.forEach((pid, revision) -> rows.add(new Row(pid, revision, "", "", 0, "unknown", "")));
        }
        rows.sort(Comparator.comparing(Row::pid).thenComparing(Row::framework));
    }

    private static @Nullable Report parse(KeyValue entry) {
        try {
            Report report = new Gson().fromJson(entry.getValue().toStringUtf8(), Report.class);
            return report != null
                            && present(report.framework(), report.prefix(), report.problem(), report.configurations())
                            && report.configurations().stream()
                                    .allMatch(one -> one != null && present(one.pid(), one.state(), one.reason()))
                    ? report
                    : null;
        } catch (JsonParseException e) {
            return null;
        }
    }

    /** Gson leaves a missing member null. */
    private static boolean present(Object... members) {
        return Stream.of(members).allMatch(Objects::nonNull);
    }

    private void add(String uuid, Report report) {
        if (!report.problem().isEmpty()) {
            warnings.accept(Commands.printable(report.framework() + " applies no changes: " + report.problem()));
        }
        Map<String, Entry> entries = new HashMap<>();
        report.configurations().forEach(entry -> entries.put(entry.pid(), entry));
        Set<String> pids = new TreeSet<>(latest.keySet());
        pids.addAll(entries.keySet());
        for (String pid : pids) {
            long revision = latest.getOrDefault(pid, 0L);
            Entry entry = entries.get(pid);
            if (entry == null) {
                entry = report.omitted() > 0
                        ? new Entry(
                                pid,
                                0,
                                0,
                                "unknown",
                                "the framework's report has no room for this configuration; see its log")
                        : new Entry(pid, 0, 0, "pending", "");
            } else if (entry.seen() != revision) {
                entry = new Entry(pid, entry.seen(), entry.revision(), "pending", "");
            }
            rows.add(new Row(pid, revision, report.framework(), uuid, entry.revision(), entry.state(), entry.reason()));
        }
    }

    String table() {
        TextTable table = new TextTable("PID", "LATEST", "FRAMEWORK", "REVISION", "STATE");
        for (Row row : rows) {
            table.row(
                    Commands.printable(row.pid()),
                    row.latest() == 0 ? "deleted" : Long.toString(row.latest()),
                    row.framework().isEmpty() ? "-" : Commands.printable(row.framework()),
                    row.revision() == 0 ? "-" : Long.toString(row.revision()),
                    Commands.printable(row.state() + (row.reason().isEmpty() ? "" : ": " + row.reason())));
        }
        return rows.isEmpty() ? "There is no configuration under " + prefix + "\n" : table.toString();
    }

    Object json() {
        return Map.of("configurations", rows);
    }
}
