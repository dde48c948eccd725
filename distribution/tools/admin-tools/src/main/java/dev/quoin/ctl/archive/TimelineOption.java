package dev.quoin.ctl.archive;

import picocli.CommandLine.Option;

/** The option that chooses one of an archive's timelines. */
final class TimelineOption {

    /** 0 if it is not given. */
    @Option(
            names = "--timeline",
            paramLabel = "N",
            description =
                    "Number of the timeline (the history of one cluster) to read, if 'archive list' shows several.")
    int number;
}
