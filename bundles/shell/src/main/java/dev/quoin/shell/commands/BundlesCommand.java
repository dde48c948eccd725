package dev.quoin.shell.commands;

import dev.quoin.rpc.admin.Bundle;
import dev.quoin.rpc.admin.ListBundlesRequest;
import dev.quoin.rpc.admin.ListBundlesResponse;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

@Command(
        name = "bundles",
        description = "Lists the member's bundles with their versions and states.",
        mixinStandardHelpOptions = true)
final class BundlesCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    private QuoinCommand quoin;

    @Option(names = "--all", description = "Include third-party bundles.")
    private boolean all;

    @Override
    public Integer call() throws Exception {
        ListBundlesRequest request = ListBundlesRequest.newBuilder().setAll(all).build();
        quoin.target.ask(stub -> stub.listBundles(request), BundlesCommand::table);
        return 0;
    }

    static String table(ListBundlesResponse response) {
        TextTable table = new TextTable("NAME", "VERSION", "STATE", "UPDATED", "");
        for (Bundle bundle : response.getBundlesList()) {
            table.row(
                    bundle.getName(),
                    bundle.getVersion(),
                    bundle.getState(),
                    bundle.getUpdated() ? "yes" : "",
                    bundle.getReason());
        }
        return table.toString();
    }
}
