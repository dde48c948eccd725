package dev.quoin.ctl.application;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quoin config}. */
@Command(
        name = "config",
        description = "Shows the configurations that the cluster at --endpoints stores for OSGi frameworks.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class ConfigCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Command(
            name = "status",
            description = "Shows which revision of each configuration each OSGi framework has applied or rejected.",
            mixinStandardHelpOptions = true)
    void status(
            @Option(
                            names = "--prefix",
                            defaultValue = "/quoin/config/",
                            paramLabel = "PREFIX",
                            description =
                                    "Key prefix of the configurations; must match the frameworks' 'prefix' setting"
                                            + " (default: ${DEFAULT-VALUE}).")
                    String prefix,
            @Option(
                            names = "--status-prefix",
                            defaultValue = "/quoin/config-status/",
                            paramLabel = "PREFIX",
                            description =
                                    "Key prefix of the status reports; must match the frameworks' 'status-prefix' setting"
                                            + " (default: ${DEFAULT-VALUE}).")
                    String statusPrefix,
            @Mixin ClusterOptions cluster)
            throws IOException, CommandException {
        ConfigStatus status;
        try (Client client = cluster.connect()) {
            status = new ConfigStatus(
                    prefix,
                    Listings.read(client, Keys.rangeOfPrefix(Keys.of(prefix)).setKeysOnly(true)),
                    warning -> spec.commandLine().getErr().println("quoin: " + warning));
            status.addReports(statusPrefix, Listings.read(client, Keys.rangeOfPrefix(Keys.of(statusPrefix))));
        }
        Listings.print(spec, status.table(), status.json());
    }
}
