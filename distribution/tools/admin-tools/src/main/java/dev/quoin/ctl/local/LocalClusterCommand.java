package dev.quoin.ctl.local;

import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of {@code bin/etcd-local-cluster}. */
@Command(
        name = "etcd-local-cluster",
        exitCodeOnInvalidInput = 1,
        sortOptions = false,
        showDefaultValues = true,
        showEndOfOptionsDelimiterInUsageHelp = true,
        description = "Starts a cluster on loopback, prints its state whenever it changes, and stops it on Ctrl-C."
                + " The data is kept for the next start.",
        footer = "%nThe members are named m1, m2 and so on; each logs to DIR/NAME.log.")
public final class LocalClusterCommand implements Callable<Integer> {
    @Option(names = "--members", paramLabel = "N", description = "Number of members, 1 to 9.")
    private int members = 3;

    @Option(names = "--data-dir", paramLabel = "DIR", description = "Directory for the members' data and logs.")
    private Path data = Path.of("local-cluster.etcd");

    @Option(
            names = "--client-port",
            paramLabel = "N",
            description = "Client port of the first member; each further member's port is 10 higher.")
    private int clientPort = 2379;

    @Option(
            names = "--peer-port",
            paramLabel = "N",
            description = "Peer port of the first member; each further member's port is 10 higher.")
    private int peerPort = 2380;

    @Option(names = "--server", paramLabel = "PROGRAM", description = "The program that each member runs.")
    private Path server;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help and exit.")
    boolean help;

    @Parameters(
            paramLabel = "FLAG",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Flags of bin/etcd, passed to every member.")
    private List<String> flags = new ArrayList<>();

    LocalClusterCommand(Path home) {
        server = home.resolve("bin").resolve("etcd");
    }

    public static void main(String[] arguments) {
        Path home = Path.of(System.getProperty("quoin.home", "."));
        System.exit(Commands.parser(new LocalClusterCommand(home)).execute(arguments));
    }

    @Override
    public Integer call() throws CommandException, IOException, InterruptedException {
        new LocalCluster(options()).run();
        return 0;
    }

    LocalOptions options() throws CommandException {
        if (!flags.isEmpty() && !flags.get(0).startsWith("-")) {
            throw new CommandException("unexpected argument " + flags.get(0) + "; --help lists the options");
        }
        return new LocalOptions(members, data, clientPort, peerPort, server, List.copyOf(flags)).checked();
    }
}
