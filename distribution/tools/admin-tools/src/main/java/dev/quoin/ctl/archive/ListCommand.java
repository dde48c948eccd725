package dev.quoin.ctl.archive;

import dev.quoin.archiver.replay.Restorer;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.ClockError;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.shell.commands.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;

@Command(
        name = "list",
        description = "Shows which revisions and times can be restored.",
        mixinStandardHelpOptions = true)
final class ListCommand extends ReadOnlyCommand {

    @Override
    int read(ArchiveStore store) throws IOException {
        Catalog catalog = Restorer.catalog(store, this);
        TextTable table = new TextTable("TIMELINE", "FROM", "TO", "REVISIONS", "BASES", "THEN");
        List<Map<String, ?>> spans = new ArrayList<>();
        for (Catalog timeline : catalog.timelines()) {
            for (Catalog.Span span : timeline.spans()) {
                String then = span.hole().isEmpty() ? timeline.ending().orElse("") : span.hole();
                table.row(
                        Integer.toString(timeline.number()),
                        Point.format(span.start().time()),
                        Point.format(span.end().time()),
                        span.start().revision() + "-" + span.end().revision(),
                        Integer.toString(span.bases().size()),
                        then);
                spans.add(new TreeMap<>(Map.of(
                        "timeline", timeline.number(),
                        "from", fields(span.start()),
                        "to", fields(span.end()),
                        "bases", span.bases().size(),
                        "then", then)));
            }
        }
        if (catalog.spans().isEmpty()) {
            warn("timeline " + catalog.number() + " has no base snapshot");
        }
        for (ClockError error : catalog.manifest().map(Manifest::clockErrors).orElse(List.of())) {
            warn("times from " + Point.format(error.from())
                    + (error.until() == 0 ? " on" : " to " + Point.format(error.until()))
                    + " may be wrong by " + ClockError.describe(error.offset()));
        }
        if (catalog.spans().isEmpty()
                || catalog.timelines().stream()
                        .flatMap(it -> it.spans().stream())
                        .anyMatch(Catalog.Span::damaged)) {
            noteVersions();
        }
        List<Integer> held = catalog.held();
        held.forEach(this::noteHeld);
        String cluster = catalog.recorded().map(Timeline::clusterId).orElse("unknown");
        long retention = catalog.manifest().map(Manifest::retention).orElse(0L);
        List<String> keys = catalog.keys();
        print(
                "cluster " + cluster + (retention == 0 ? "" : ", retention " + ClockError.describe(retention))
                        + (keys.isEmpty() ? "" : ", encrypted with " + String.join(" and ", keys)) + "\n"
                        + table.toString().stripTrailing(),
                Map.of(
                        "cluster",
                        cluster,
                        "retentionSeconds",
                        retention / 1000,
                        "keys",
                        keys,
                        "spans",
                        spans,
                        "held",
                        held));
        return 0;
    }
}
