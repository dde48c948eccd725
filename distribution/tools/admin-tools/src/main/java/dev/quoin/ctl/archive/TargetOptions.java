package dev.quoin.ctl.archive;

import dev.quoin.archiver.replay.Target;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name a point; exactly one of them is given. */
final class TargetOptions {

    @Option(
            names = "--revision",
            paramLabel = "N",
            description = "Use the data as it was right after this revision was written.")
    private @Nullable Long revision;

    @Option(
            names = "--time",
            paramLabel = "TIME",
            converter = Times.class,
            description = "Use the data as it was at this time: " + Times.FORMS + ".")
    private @Nullable Long time;

    @Option(names = "--latest", description = "Use the newest data in the archive.")
    boolean latest;

    Target target() {
        return revision != null
                ? new Target(Target.Kind.REVISION, revision)
                : time != null ? new Target(Target.Kind.TIME, time) : Target.LATEST;
    }
}
