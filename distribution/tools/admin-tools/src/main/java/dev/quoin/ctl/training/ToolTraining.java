package dev.quoin.ctl.training;

import dev.quoin.ctl.etcdhelper.Etcdhelper;
import dev.quoin.ctl.etcdutl.SampleCommands;
import dev.quoin.ctl.quoin.Quoin;
import dev.quoin.etcdctl.cli.TrainingServer;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs common commands of {@code etcdutl}, {@code quoin} and {@code etcdhelper}, so that the JVM can put the classes that they load into
 * its class cache.
 */
public final class ToolTraining {
    private ToolTraining() {}

    /** Takes a directory for temporary files. */
    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        Path work = Path.of(arguments[0]);
        SampleCommands.run(work);
        Quoin.commandLine().execute("--help");
        for (List<String> options : TrainingServer.start(work)) {
            List<String> command = new ArrayList<>(options);
            command.addAll(List.of("get", "k"));
            Etcdhelper.commandLine(System.out, System.err).execute(command.toArray(String[]::new));
        }
        Runtime.getRuntime().halt(0);
    }
}
