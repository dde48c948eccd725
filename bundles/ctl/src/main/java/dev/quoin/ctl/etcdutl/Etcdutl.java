package dev.quoin.ctl.etcdutl;

import dev.quoin.ctl.Commands;
import dev.quoin.ctl.rebuild.RebuildCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The command line of {@code bin/etcdutl}. */
@Command(
        name = "etcdutl",
        description = "Works on the data directory of one member.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {WriteBackCommand.class, RebuildCommand.class})
public final class Etcdutl implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help and exit.")
    boolean help;

    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return Commands.parser(new Etcdutl());
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
