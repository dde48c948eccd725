package dev.quoin.shell.commands;

import dev.quoin.rpc.admin.BundleRequest;
import dev.quoin.rpc.admin.InstallBundlesRequest;
import dev.quoin.rpc.admin.UpdateBundleRequest;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

@Command(
        name = "bundle",
        description = "Installs, uninstalls, stops, starts, updates or reverts a bundle of the running member.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "NAME is a name from 'quoin bundles', with or without 'dev.quoin.'.",
            "",
            "Examples:",
            "  quoin bundle install engine.jar lib.jar    add a bundle and its library",
            "  quoin bundle update v3 /tmp/v3-1.2.3.jar   update the v3 API under load",
            "  quoin bundle revert v3                     undo the update",
            "  quoin bundle stop v3                       v3 calls return UNAVAILABLE",
            "  quoin bundle start v3"
        })
final class BundleCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @ParentCommand
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    private QuoinCommand quoin;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "missing subcommand: install, uninstall, stop, start, update or revert");
    }

    @Command(
            description = "Stops a bundle until it is started again or the member restarts.",
            mixinStandardHelpOptions = true)
    int stop(@Parameters(paramLabel = "NAME") String name) throws Exception {
        BundleRequest request = BundleRequest.newBuilder().setName(name).build();
        return quoin.target.carryOut(stub -> stub.stopBundle(request));
    }

    @Command(description = "Starts a stopped bundle.", mixinStandardHelpOptions = true)
    int start(@Parameters(paramLabel = "NAME") String name) throws Exception {
        BundleRequest request = BundleRequest.newBuilder().setName(name).build();
        return quoin.target.carryOut(stub -> stub.startBundle(request));
    }

    @Command(
            description = {
                "Updates a bundle; the update persists across restarts.",
                "A version that fails to start is rolled back."
            },
            mixinStandardHelpOptions = true)
    int update(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(
                            paramLabel = "FILE",
                            arity = "0..1",
                            defaultValue = "",
                            description = "The new version's jar. Without it, the current jar is reloaded.")
                    String file)
            throws Exception {
        UpdateBundleRequest request = UpdateBundleRequest.newBuilder()
                .setName(name)
                .setFile(file.isEmpty() ? "" : checked(Path.of(file)))
                .build();
        return quoin.target.carryOut(stub -> stub.updateBundle(request));
    }

    @Command(
            description = "Reverts an updated bundle to the version that the distribution ships.",
            mixinStandardHelpOptions = true)
    int revert(@Parameters(paramLabel = "NAME") String name) throws Exception {
        BundleRequest request = BundleRequest.newBuilder().setName(name).build();
        return quoin.target.carryOut(stub -> stub.revertBundle(request));
    }

    @Command(
            description = {
                "Installs and starts new bundles; they persist across restarts.",
                "If one cannot be resolved or started, none is installed."
            },
            mixinStandardHelpOptions = true)
    int install(@Parameters(paramLabel = "FILE", arity = "1..*", description = "A bundle's jar.") List<Path> files)
            throws Exception {
        InstallBundlesRequest.Builder request = InstallBundlesRequest.newBuilder();
        files.forEach(file -> request.addFiles(checked(file)));
        return quoin.target.carryOut(stub -> stub.installBundles(request.build()));
    }

    @Command(
            description = "Uninstalls a bundle that nothing depends on; it stays uninstalled across restarts.",
            mixinStandardHelpOptions = true)
    int uninstall(@Parameters(paramLabel = "NAME") String name) throws Exception {
        BundleRequest request = BundleRequest.newBuilder().setName(name).build();
        return quoin.target.carryOut(stub -> stub.uninstallBundle(request));
    }

    /** Prints the warnings about a jar, and returns its absolute path. */
    private String checked(Path jar) {
        quoin.warnings(jar).forEach(line -> quoin.errors().println("Warning: " + line + "."));
        quoin.errors().flush();
        return jar.toAbsolutePath().toString();
    }
}
