package dev.quoin.ctl.etcdutl;

import dev.quoin.api.release.Releases;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.ctl.rebuild.RebuildCommand;
import dev.quoin.gocompat.pem.Certificates;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The command line of {@code bin/etcdutl}. */
@Command(
        name = "etcdutl",
        description = "Works on snapshots, and on the data directory of one member, etcd's or Quoin's.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            Etcdutl.Snapshots.class,
            DefragCommand.class,
            HashKvCommand.class,
            BackupCommand.class,
            MigrateCommand.class,
            MigrateV2Command.class,
            Etcdutl.Checks.class,
            WriteBackCommand.class,
            RebuildCommand.class,
            CompletionCommand.class,
            Etcdutl.Version.class,
            Etcdutl.Help.class
        })
public final class Etcdutl implements Runnable {
    final Map<String, String> environment;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help and exit.")
    boolean help;

    @Option(
            names = {"-w", "--write-out"},
            scope = ScopeType.INHERIT,
            paramLabel = "FORMAT",
            description = "Output format of 'snapshot status' and 'hashkv': simple (default), json, table or fields.")
    String format = "simple";

    private Etcdutl(Map<String, String> environment) {
        this.environment = environment;
    }

    public static void main(String[] arguments) {
        Commands.blockOnOutput();
        System.getProperties().putIfAbsent(Certificates.ACCEPT_PROPERTY, "true");
        System.exit(execute(commandLine(System.getenv()), arguments));
    }

    static int execute(CommandLine parser, String... arguments) {
        try {
            return parser.execute(CobraSyntax.normalize(parser.getCommandSpec(), List.of(arguments)));
        } catch (CommandException e) {
            parser.getErr().println("Error: " + e.getMessage() + "; see etcdutl --help");
            parser.getErr().flush();
            return OfflineCommand.ERROR;
        }
    }

    /** The parser of all commands. */
    public static CommandLine commandLine(Map<String, String> environment) {
        return Commands.parser(new Etcdutl(environment))
                .setAllowOptionsAsOptionParameters(true)
                .setAllowSubcommandsAsOptionParameters(true);
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(
            name = "snapshot",
            description = "Inspects and restores snapshots.",
            exitCodeOnInvalidInput = 1,
            subcommands = {StatusCommand.class, RestoreCommand.class})
    static final class Snapshots extends OfflineCommand {
        @Override
        void run() {
            spec.commandLine().usage(out());
        }
    }

    @Command(
            name = "check",
            description = "Checks a data directory.",
            exitCodeOnInvalidInput = 1,
            subcommands = CheckV2StoreCommand.class)
    static final class Checks extends OfflineCommand {
        @Override
        void run() {
            spec.commandLine().usage(out());
        }
    }

    /** Not picocli's own help command, whose -h collides with the inherited one. */
    @Command(name = "help", description = "Shows the help of a command.")
    static final class Help extends OfflineCommand {
        @CommandLine.Parameters(paramLabel = "COMMAND", description = "The command to describe.")
        private String[] names = {};

        @Override
        void run() throws CommandException {
            CommandLine command = spec.root().commandLine();
            for (String name : names) {
                CommandLine next = command.getSubcommands().get(name);
                if (next == null) {
                    throw new CommandException("unknown command \"" + name + "\": see etcdutl --help");
                }
                command = next;
            }
            command.usage(out());
        }
    }

    @Command(name = "version", description = "Prints the version of etcdutl whose output this tool reproduces.")
    static final class Version extends OfflineCommand {
        @Override
        void run() throws CommandException {
            int level = Math.max(5, level());
            out().println("etcdutl version: "
                    + List.of(Releases.V3_5, Releases.V3_6, Releases.V3_7).get(level - 5));
            out().println("API version: 3." + level);
        }
    }
}
