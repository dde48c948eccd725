package dev.quoin.ctl.archive;

import dev.quoin.archiver.follow.Staleness;
import dev.quoin.archiver.replay.Scratch;
import dev.quoin.archiver.replay.Verification;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.client.Client;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "verify",
        description = {
            "Checks every file of an archive, restores the newest data as a test, and compares it"
                    + " with a hash recorded from the cluster.",
            "Without --private-key, it checks an encrypted archive for damaged, missing and swapped files.",
            "It needs free space for two copies of the database in TMPDIR."
        },
        mixinStandardHelpOptions = true)
final class VerifyCommand extends DecryptingCommand {

    @Mixin
    private TimelineOption timeline = new TimelineOption();

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            converter = Durations.class,
            description = "Also fail if a write older than this duration is missing from the archive. If the"
                    + " archive's newest data is older than this, the cluster at --endpoints is asked whether"
                    + " it has newer writes.")
    private @Nullable Duration maxAge;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Override
    int read(ArchiveStore store) throws IOException, CommandException {
        Verification.Result result;
        try (Scratch scratch = scratch()) {
            result = Verification.run(store, keys(), timeline.number, scratch, this);
        }
        List<String> problems = new ArrayList<>(result.problems());
        if (maxAge != null) {
            try (Client client = cluster.connect()) {
                Staleness.check(Catalog.read(store), client, maxAge, System.currentTimeMillis())
                        .ifPresent(problems::add);
            }
        }
        List<String> lines = new ArrayList<>();
        Map<String, Object> fields = new HashMap<>(Map.of(
                "problems", problems, "files", result.files(), "gaps", result.gaps(), "unchecked", result.unchecked()));
        lines.add(result.files() + " files are intact");
        Point restored = result.restored();
        if (restored != null) {
            lines.add("Restored " + restored);
            fields.put("restored", fields(restored));
        }
        Timeline.Hash hash = result.hash();
        if (hash != null) {
            lines.add("The hash at revision " + hash.revision() + " matches the cluster's: " + hash.value());
            fields.putAll(Map.of("hash", hash.value(), "hashRevision", hash.revision()));
        }
        result.gaps().forEach(gap -> lines.add("Gap: " + gap));
        result.unchecked().forEach(what -> lines.add("Not checked without --private-key: " + what));
        problems.forEach(problem -> lines.add("Error: " + problem));
        print(String.join("\n", lines), fields);
        if (!result.problems().isEmpty()) {
            noteVersions();
        }
        return problems.isEmpty() ? 0 : 1;
    }
}
