package dev.quoin.ctl.quoin;

import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.ctl.application.ConfigCommand;
import dev.quoin.ctl.application.SingletonCommand;
import dev.quoin.ctl.archive.ArchiveCommand;
import dev.quoin.ctl.cluster.ClusterCommand;
import dev.quoin.ctl.deploy.DeployCommand;
import dev.quoin.ctl.deploy.MissingImports;
import dev.quoin.ctl.limit.LimitCommand;
import dev.quoin.ctl.peerca.PeerCaCommand;
import dev.quoin.shell.commands.AdminException;
import dev.quoin.shell.commands.Connection;
import dev.quoin.shell.commands.ProgressView;
import dev.quoin.shell.commands.QuoinCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** {@code bin/quoin}: the commands of the container's shell over a member's Unix socket, and those for a whole cluster. */
@Command(
        name = "quoin",
        description = {
            "Administers a Quoin cluster or one of its members.",
            "The commands for a cluster, such as deploy, archive and limit, connect to --endpoints from any machine.",
            "The commands for one member, such as status, bundle and backend, connect to quoin.sock in its data"
                    + " directory: run them on the member's machine, as the member's user."
        },
        subcommands = {
            ClusterCommand.class,
            BootstrapCommand.class,
            UsageCommand.class,
            ArchiveCommand.class,
            LimitCommand.class,
            PeerCaCommand.class,
            DeployCommand.class,
            ConfigCommand.class,
            SingletonCommand.class,
            VersionCommand.class
        },
        footer = {
            "",
            "Begin with 'quoin status' and 'quoin bundles'; see 'quoin COMMAND --help' for details.",
            "During 'backend switch', 'defrag' and 'rewrite', Ctrl-C offers to cancel the operation; a second"
                    + " Ctrl-C exits and leaves the operation running.",
            "Exit status: 0 success, 1 failure, 2 usage error."
        })
public final class Quoin extends QuoinCommand {
    @Option(
            names = "--data-dir",
            scope = ScopeType.INHERIT,
            paramLabel = "DIR",
            defaultValue = "${env:ETCD_DATA_DIR:-}",
            description = {
                "The member's --data-dir.",
                "Default: ETCD_DATA_DIR, else the only running member below the current directory."
            })
    private String dataDirectory = "";

    public static void main(String[] arguments) {
        Commands.blockOnOutput();
        Commands.silenceLibraries();
        System.exit(commandLine().execute(arguments));
    }

    /** The parser of all commands. */
    public static CommandLine commandLine() {
        CommandLine line = Commands.parser(new Quoin());
        setVersion(line, Objects.requireNonNullElse(Quoin.class.getPackage().getImplementationVersion(), "unknown"));
        return line;
    }

    /** Empty if none is given. */
    String dataDirectory() {
        return dataDirectory;
    }

    @Override
    protected Supplier<Connection> member() throws AdminException {
        try {
            Path socket = MemberSocket.find(dataDirectory, Path.of(""));
            return () -> SocketConnection.to(socket);
        } catch (CommandException e) {
            throw new AdminException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    protected List<String> warnings(Path jar) {
        try {
            return MissingImports.of(jar).stream().map(Commands::printable).toList();
        } catch (IOException unreadable) {
            // The member itself says what is wrong with a file that is no bundle.
            return List.of();
        }
    }

    /** As {@code bin/quoin} has found out: JVMs report it in different ways. */
    @Override
    protected boolean isTerminal() {
        return Boolean.getBoolean("quoin.terminal");
    }

    @Override
    protected void cancellable(Supplier<Connection> member, ProgressView view) {
        CancelQuestion.onInterrupt(member, view, isTerminal());
    }
}
