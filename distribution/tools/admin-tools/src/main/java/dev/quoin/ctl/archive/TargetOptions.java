package dev.quoin.ctl.archive;

import dev.quoin.archiver.replay.Target;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name a point; exactly one of them is given. */
final class TargetOptions {

    @Option(names = "--revision", paramLabel = "N", description = "The state right after this revision was written.")
    private @Nullable Long revision;

    @Option(
            names = "--time",
            paramLabel = "TIME",
            converter = Times.class,
            description = "The state at this time: " + Times.FORMS + ".")
    private @Nullable Long time;

    @Option(names = "--latest", description = "The newest state.")
    boolean latest;

    Target target() {
        return revision != null
                ? new Target(Target.Kind.REVISION, revision)
                : time != null ? new Target(Target.Kind.TIME, time) : Target.LATEST;
    }
}
