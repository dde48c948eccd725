package dev.quoin.ctl.quoin;

import dev.quoin.ctl.Commands;
import dev.quoin.ctl.TextTable;
import dev.quoin.rpc.admin.CancelRequest;
import dev.quoin.rpc.admin.DefragmentRequest;
import dev.quoin.rpc.admin.Feature;
import dev.quoin.rpc.admin.FollowRequest;
import dev.quoin.rpc.admin.ListFeaturesRequest;
import dev.quoin.rpc.admin.ListFeaturesResponse;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command line of {@code bin/quoin}. */
@Command(
        name = "quoin",
        description = {
            "Inspects and manages the bundles and the backend of a running Quoin member.",
            "It connects to quoin.sock in the data directory: run it on the member's machine, as the member's user."
        },
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        subcommands = {
            StatusCommand.class,
            BundlesCommand.class,
            BundleCommand.class,
            BackendCommand.class,
            UsageCommand.class
        },
        footer = {
            "",
            "Begin with 'quoin status' and 'quoin bundles'; see 'quoin COMMAND --help' for details.",
            "Exit status: 0 success, 1 failure, 2 usage error."
        })
public final class Quoin implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Shared by all commands below this one. */
    @Mixin
    final Target target = new Target();

    public static void main(String[] arguments) {
        Commands.silenceLibraries();
        System.exit(commandLine().execute(arguments));
    }

    /** The parser of all commands. */
    public static CommandLine commandLine() {
        CommandLine line = Commands.parser(new Quoin());
        String version = Quoin.class.getPackage().getImplementationVersion();
        setVersion(line, "quoin version: " + (version == null ? "unknown" : version));
        return line;
    }

    private static void setVersion(CommandLine line, String version) {
        line.getCommandSpec().version(version);
        line.getSubcommands().values().forEach(command -> setVersion(command, version));
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command");
    }

    @Command(
            description = {
                "Defragments the store while serving.",
                "Ctrl-C offers to cancel; a second Ctrl-C detaches and leaves it running."
            },
            mixinStandardHelpOptions = true)
    int defrag() throws Exception {
        return target.carryOutOrCancel(stub -> stub.defragment(DefragmentRequest.getDefaultInstance()));
    }

    @Command(
            description = "Shows the running operation, or the result of the last one.",
            mixinStandardHelpOptions = true)
    int follow() throws Exception {
        return target.carryOut(stub -> stub.follow(FollowRequest.getDefaultInstance()));
    }

    @Command(description = "Cancels the running backend switch or defragmentation.", mixinStandardHelpOptions = true)
    int cancel() throws Exception {
        target.ask(
                stub -> stub.cancel(CancelRequest.getDefaultInstance()),
                answer -> answer.getCancelled() ? "canceling\n" : "nothing to cancel\n");
        return 0;
    }

    @Command(
            description = "Lists the features of the distribution, and which of them are installed.",
            mixinStandardHelpOptions = true)
    int features() throws Exception {
        target.ask(stub -> stub.listFeatures(ListFeaturesRequest.getDefaultInstance()), Quoin::table);
        return 0;
    }

    static String table(ListFeaturesResponse response) {
        TextTable table = new TextTable("FEATURE", "INSTALLED");
        for (Feature feature : response.getFeaturesList()) {
            table.row(feature.getName(), feature.getInstalled() ? "yes" : "");
        }
        return table.toString();
    }
}
