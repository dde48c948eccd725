package dev.quoin.ctl.archive;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quoin archive}. */
@Command(
        name = "archive",
        description = {
            "Backs up a cluster continuously to an archive, and restores it to a point in time.",
            "These commands run on any machine, and need no --data-dir."
        },
        subcommands = {
            RunCommand.class,
            ListCommand.class,
            LogCommand.class,
            VerifyCommand.class,
            GetCommand.class,
            ExportCommand.class,
            RestorePrefixCommand.class,
            ExpireCommand.class,
            KeygenCommand.class
        },
        mixinStandardHelpOptions = true)
public final class ArchiveCommand implements Runnable {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command");
    }
}
