package dev.quoin.ctl.cluster;

import dev.quoin.client.Client;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.MemberHttp;
import dev.quoin.shell.commands.QuoinCommand;
import java.io.PrintWriter;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quoin cluster}. */
@Command(
        name = "cluster",
        description = "Compares the members of the cluster at --endpoints.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class ClusterCommand {
    /** A member needs several seconds to give up on another one that hangs. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Command(
            name = "status",
            description = {
                "Shows each member's release, engine, bundles, request filters and authenticators, and marks what differs.",
                "One endpoint is enough. With authentication it needs the root role."
            },
            mixinStandardHelpOptions = true)
    int status(
            @Option(
                            names = "--check",
                            description = "Exit with 1 if members differ, or if one has a problem or does not report.")
                    boolean check,
            @Mixin ClusterOptions cluster)
            throws CommandException, InterruptedException {
        Duration timeout = cluster.commandTimeout().orElse(TIMEOUT);
        ClusterStatus status;
        try (Client client = cluster.connect(cluster.endpoints(), builder -> builder.requestTimeout(timeout));
                StatusQuery query = new StatusQuery(client, new MemberHttp(client, cluster, timeout), timeout)) {
            status = query.run();
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(
                spec.root().userObject() instanceof QuoinCommand quoin && quoin.isJson()
                        ? status.json()
                        : status.text());
        out.flush();
        return check && !status.isUniform() ? 1 : 0;
    }
}
