package dev.quoin.shell.commands;

import dev.quoin.rpc.admin.Backend;
import dev.quoin.rpc.admin.ListBackendsRequest;
import dev.quoin.rpc.admin.ListBackendsResponse;
import dev.quoin.rpc.admin.SwitchBackendRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

@Command(
        name = "backend",
        description = "Lists the storage engines, or switches to another one while serving.",
        mixinStandardHelpOptions = true)
final class BackendCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    private QuoinCommand quoin;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing subcommand: list or switch NAME");
    }

    @Command(description = "Lists the installed storage engines.", mixinStandardHelpOptions = true)
    int list() throws Exception {
        quoin.target.ask(stub -> stub.listBackends(ListBackendsRequest.getDefaultInstance()), BackendCommand::table);
        return 0;
    }

    @Command(
            name = "switch",
            description = "Migrates the data to another storage engine while serving.",
            mixinStandardHelpOptions = true)
    int change(@Parameters(paramLabel = "NAME") String name) throws Exception {
        SwitchBackendRequest request =
                SwitchBackendRequest.newBuilder().setName(name).build();
        return quoin.target.carryOutOrCancel(stub -> stub.switchBackend(request));
    }

    static String table(ListBackendsResponse response) {
        TextTable table = new TextTable("NAME", "ACTIVE", "DURABLE", "SIZE", "IN USE");
        for (Backend backend : response.getBackendsList()) {
            table.row(
                    backend.getName(),
                    backend.getActive() ? "yes" : "",
                    backend.getDurable() ? "yes" : "no",
                    backend.getActive() ? Sizes.bytes(backend.getSizeOnDisk()) : "",
                    backend.getActive() ? Sizes.bytes(backend.getSizeInUse()) : "");
        }
        return table.toString();
    }
}
