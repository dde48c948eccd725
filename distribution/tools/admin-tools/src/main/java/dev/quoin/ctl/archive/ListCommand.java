package dev.quoin.ctl.archive;

import dev.quoin.archiver.replay.Restorer;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Point;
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
final class ListCommand extends ReadingCommand {

    @Override
    int run(ArchiveStore store) throws IOException {
        Catalog catalog = Restorer.catalog(store, this);
        TextTable table = new TextTable("FROM", "TO", "REVISIONS", "BASES", "THEN");
        List<Map<String, ?>> spans = new ArrayList<>();
        for (Catalog.Span span : catalog.spans()) {
            table.row(
                    Point.format(span.start().time()),
                    Point.format(span.end().time()),
                    span.start().revision() + "-" + span.end().revision(),
                    Integer.toString(span.bases().size()),
                    span.hole());
            spans.add(new TreeMap<>(Map.of(
                    "from",
                    fields(span.start()),
                    "to",
                    fields(span.end()),
                    "bases",
                    span.bases().size(),
                    "then",
                    span.hole())));
        }
        String cluster = catalog.manifest().map(Manifest::clusterId).orElse("unknown");
        print(
                "cluster " + cluster + "\n" + table.toString().stripTrailing(),
                Map.of("cluster", cluster, "spans", spans));
        return 0;
    }
}
