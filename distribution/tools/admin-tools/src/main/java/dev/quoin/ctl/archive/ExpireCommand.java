package dev.quoin.ctl.archive;

import dev.quoin.archiver.follow.Retention;
import dev.quoin.archiver.replay.Restorer;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.ManifestFiles;
import dev.quoin.archiver.store.Point;
import dev.quoin.ctl.CommandException;
import dev.quoin.os.FailureText;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

@Command(
        name = "expire",
        description = {
            "Deletes the oldest files of an archive, but never the last intact base snapshot. It"
                    + " also works on a full disk.",
            "If the archive is a directory, stop 'archive run' first, unless you use --dry-run."
        },
        mixinStandardHelpOptions = true)
final class ExpireCommand extends ReadingCommand {

    @Option(
            names = "--retention",
            paramLabel = "DURATION",
            converter = Durations.class,
            description = "How much history to keep, such as 7d. Only time during which the archiver ran counts"
                    + " (default: the retention stored in the archive).")
    private @Nullable Duration retention;

    @Option(
            names = "--keep-bases",
            paramLabel = "N",
            description = "Keep the newest N base snapshots and the changes after them, instead of using --retention.")
    private @Nullable Integer keepBases;

    @Option(
            names = "--drop-timeline",
            paramLabel = "N",
            description = "Delete all of this ended timeline instead. Nothing else deletes the last state of a"
                    + " timeline after which the cluster was restored, forced or created again.")
    private @Nullable Integer dropTimeline;

    @Option(names = "--dry-run", description = "List the files that would be deleted, without deleting them.")
    private boolean dryRun;

    @Override
    @SuppressWarnings("try") // the lock is only held
    int run(ArchiveStore store) throws IOException, CommandException {
        if (keepBases != null && (keepBases < 1 || retention != null)) {
            throw new ParameterException(
                    spec.commandLine(), "--keep-bases must be at least 1, and cannot be combined with --retention");
        }
        if (dropTimeline != null && (keepBases != null || retention != null)) {
            throw new ParameterException(
                    spec.commandLine(), "--drop-timeline cannot be combined with --keep-bases or --retention");
        }
        // Before the lock, which would create the directory.
        Restorer.catalog(store, this).requireContinuable();
        try (Closeable lock = dryRun ? () -> {} : from.lock()) {
            Catalog catalog = Catalog.read(store);
            Manifest manifest = catalog.manifest().orElseThrow();
            Optional<Retention> plan = plan(store, catalog, manifest);
            if (!dryRun) {
                delete(store, plan);
            }
            plan.map(Retention::held).orElseGet(catalog::held).forEach(this::noteHeld);
            report(
                    plan.map(Retention::expired).orElse(List.of()),
                    plan.map(Retention::kept)
                            .orElse(catalog.all(ArchiveFile.Kind.BASE).get(0))
                            .end());
        }
        return 0;
    }

    private void delete(ArchiveStore store, Optional<Retention> plan) throws IOException {
        try {
            ManifestFiles.deleteOutdated(store);
        } catch (IOException e) {
            // A bucket that locks each object for a time refuses the recent ones.
            warn("some outdated manifests cannot be deleted yet: " + FailureText.of(e));
        }
        if (plan.isPresent()) {
            plan.get().prune(store);
        }
    }

    private Optional<Retention> plan(ArchiveStore store, Catalog catalog, Manifest manifest)
            throws IOException, CommandException {
        if (dropTimeline != null) {
            return Optional.of(Retention.dropping(store, catalog, dropTimeline));
        }
        if (keepBases != null) {
            return Retention.newest(store, catalog, keepBases, this::warn);
        }
        long millis = retention == null ? manifest.retention() : retention.toMillis();
        if (millis == 0) {
            throw new CommandException("the archive has no retention stored; give --keep-bases");
        }
        return Retention.since(store, catalog, catalog.uptime() - millis, this::warn);
    }

    private void report(List<ArchiveFile> expired, Point begin) {
        List<String> names = expired.stream().map(ArchiveFile::name).toList();
        String text = dryRun
                ? String.join("\n", names) + "\nWould delete " + names.size() + " files; the archive would begin with "
                : "Deleted " + names.size() + " files; the archive begins with ";
        print(
                (names.isEmpty() ? "Nothing has expired; the archive begins with " : text) + begin,
                Map.of("files", names, "dryRun", dryRun, "from", fields(begin)));
    }
}
