package dev.quoin.shell.commands;

import dev.quoin.rpc.admin.CancelRequest;
import dev.quoin.rpc.admin.DefragmentRequest;
import dev.quoin.rpc.admin.Feature;
import dev.quoin.rpc.admin.FollowRequest;
import dev.quoin.rpc.admin.ListFeaturesRequest;
import dev.quoin.rpc.admin.ListFeaturesResponse;
import dev.quoin.rpc.admin.RewriteRequest;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The root of the shared commands. A subclass says how the member is reached. */
@Command(
        name = "quoin",
        description = "Inspects and manages the bundles and the backend of a running Quoin member.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        subcommands = {StatusCommand.class, BundlesCommand.class, BundleCommand.class, BackendCommand.class})
public abstract class QuoinCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Shared by all commands below this one. */
    @Mixin
    final Target target = new Target(this);

    /** Finds the member. Each call of the result opens a connection to it. */
    protected abstract Supplier<Connection> member() throws AdminException;

    /** Whether progress may be redrawn in place. */
    protected boolean isTerminal() {
        return false;
    }

    /** Called before an operation that can be canceled begins. */
    protected void cancellable(Supplier<Connection> member, ProgressView view) {}

    /** Returns the warnings about a jar that is about to be installed. */
    protected List<String> warnings(Path jar) {
        return List.of();
    }

    /** Whether {@code -w json} was given. */
    public final boolean isJson() {
        return target.isJson();
    }

    /** Makes {@code --version} print this version, after any command. */
    public static void setVersion(CommandLine line, String version) {
        line.getCommandSpec().version("quoin version: " + version);
        line.getSubcommands().values().forEach(command -> setVersion(command, version));
    }

    PrintWriter errors() {
        return spec.commandLine().getErr();
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command");
    }

    @Command(description = "Defragments the store while serving.", mixinStandardHelpOptions = true)
    int defrag() throws Exception {
        return target.carryOutOrCancel(stub -> stub.defragment(DefragmentRequest.getDefaultInstance()));
    }

    @Command(
            description = "Writes all files of the data directory anew through the present providers, while serving.",
            mixinStandardHelpOptions = true)
    int rewrite() throws Exception {
        return target.carryOutOrCancel(stub -> stub.rewrite(RewriteRequest.getDefaultInstance()));
    }

    @Command(
            description =
                    "Shows the progress of the running backend switch, defragmentation or rewrite, or the last result.",
            mixinStandardHelpOptions = true)
    int follow() throws Exception {
        return target.carryOut(stub -> stub.follow(FollowRequest.getDefaultInstance()));
    }

    @Command(
            description = "Cancels the running backend switch, defragmentation or rewrite.",
            mixinStandardHelpOptions = true)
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
        target.ask(stub -> stub.listFeatures(ListFeaturesRequest.getDefaultInstance()), QuoinCommand::table);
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
