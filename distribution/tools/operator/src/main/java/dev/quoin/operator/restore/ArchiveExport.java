package dev.quoin.operator.restore;

import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.replay.Restorer;
import dev.quoin.archiver.replay.Scratch;
import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.archiver.store.Steps;
import dev.quoin.archiver.store.TemporaryDisk;
import dev.quoin.operator.runtime.ArchiveKeys;
import dev.quoin.operator.storage.Transfer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** Exports a point of a continuous backup, and reports in the terms of an {@link EtcdRestore}. */
record ArchiveExport(PrivateKeys keys, Transfer transfer, Consumer<String> warnings) implements Steps {

    /** The last entry of the log that a snapshot has. */
    record Entry(long index, int timeline) {}

    Entry write(ArchiveStore archive, Target point, Path directory, Path file) throws IOException {
        try (Scratch scratch = new Scratch(directory)) {
            Restorer restorer = new Restorer(archive, keys, scratch, this);
            try {
                long index = restorer.export(point, TemporaryDisk.DISK, file).index();
                return new Entry(index, restorer.catalog().number());
            } catch (RefusedException e) {
                throw new IOException(
                        String.valueOf(e.getMessage())
                                .replace("--timeline", "spec.timeline")
                                .replace("none was given", ArchiveKeys.FIELD + " is not set")
                                .replace("those given", "those in " + ArchiveKeys.FIELD)
                                .replace("'quoin archive list' shows them", ranges(restorer.catalog())),
                        e);
            }
        }
    }

    private static String ranges(Catalog catalog) {
        return catalog.timelines().stream()
                .map(timeline -> {
                    List<Catalog.Span> spans = timeline.spans();
                    return timeline.number() + ": from " + spans.get(0).start() + " to "
                            + spans.get(spans.size() - 1).end();
                })
                .collect(Collectors.joining("; "));
    }

    @Override
    public LongConsumer begin(String name, long total) {
        return done -> {
            try {
                transfer.begin(name.toLowerCase(Locale.ROOT) + (total > 0 ? " (" + done * 100 / total + " %)" : ""));
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        };
    }

    @Override
    public void warn(String message) {
        warnings.accept(message);
    }
}
