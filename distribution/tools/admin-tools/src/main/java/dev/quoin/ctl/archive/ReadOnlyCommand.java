package dev.quoin.ctl.archive;

import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.replay.VersionsHint;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.ctl.CommandException;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** A command that does not change the archive, and so can also read an earlier state of its bucket. */
abstract class ReadOnlyCommand extends ReadingCommand {
    private static final String AS_OF = "--as-of";

    @Option(
            names = AS_OF,
            paramLabel = "TIME",
            converter = Times.class,
            description = "Read a versioned bucket as it was at this time, before files were overwritten or deleted: "
                    + Times.FORMS + ".")
    private @Nullable Long asOf;

    /** Returns the exit status. */
    abstract int read(ArchiveStore store) throws IOException, CommandException;

    @Override
    final int run(ArchiveStore store) throws IOException, CommandException {
        if (!store.isBucket()) {
            if (asOf != null) {
                throw new ParameterException(
                        spec.commandLine(),
                        AS_OF + " needs a versioned bucket; to choose a point of the archive, use --time");
            }
            return read(store);
        }
        try {
            if (asOf == null) {
                return read(store);
            }
            Instant time = Instant.ofEpochMilli(asOf);
            noteTime(AS_OF, asOf);
            begin("Listing the bucket's versions", 0);
            return read(store.asOf("", time));
        } catch (IOException e) {
            throw hint().addTo(e);
        }
    }

    /** A command calls this if it has reported damaged or missing files without throwing. */
    final void noteVersions() {
        if (from.bucket() != null) {
            note(hint().text());
        }
    }

    private VersionsHint hint() {
        return new VersionsHint(AS_OF, asOf != null);
    }

    final Target target(TargetOptions point, TimelineOption timeline) {
        Target target = point.target().in(timeline.number);
        if (target.kind() == Target.Kind.TIME) {
            noteTime("--time", target.value());
            // The versions as of one time have no later write.
            if (asOf != null && target.value() > asOf) {
                throw new ParameterException(
                        spec.commandLine(), "--time is after " + AS_OF + "; use --latest, or an earlier time");
            }
        }
        return target;
    }
}
