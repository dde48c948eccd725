package dev.quoin.ctl.archive;

import dev.quoin.archiver.replay.Scratch;
import dev.quoin.archiver.replay.Verification;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Point;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
        name = "verify",
        description = {
            "Checks every file, restores the newest point, and compares a hash that was recorded from the cluster.",
            "It needs room for two copies of the database in TMPDIR."
        },
        mixinStandardHelpOptions = true)
final class VerifyCommand extends ReadingCommand {

    @Override
    int run(ArchiveStore store) throws IOException {
        Verification.Result result;
        try (Scratch scratch = scratch()) {
            result = Verification.run(store, scratch, this);
        }
        List<String> lines = new ArrayList<>();
        Map<String, Object> fields = new HashMap<>(Map.of("problems", result.problems()));
        Point restored = result.restored();
        if (restored != null) {
            lines.add("Restored " + restored);
            fields.put("restored", fields(restored));
        }
        Manifest.Hash hash = result.hash();
        if (hash != null) {
            lines.add("The hash at revision " + hash.revision() + " matches the cluster's: " + hash.value());
            fields.putAll(Map.of("hash", hash.value(), "hashRevision", hash.revision()));
        }
        result.problems().forEach(problem -> lines.add("Error: " + problem));
        print(String.join("\n", lines), fields);
        return result.problems().isEmpty() ? 0 : 1;
    }
}
