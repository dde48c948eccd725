package dev.quoin.etcdctl;

import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.etcdctl.cli.TrainingServer;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

/** Runs common commands against a {@link TrainingServer}, so that the JVM can put the classes that they load into its class cache. */
public final class Training {
    private static final List<String> COMMANDS =
            List.of("put k v", "get k", "get k -w json", "del k", "member list", "endpoint status", "endpoint health");

    private Training() {}

    /** Takes a directory for temporary files. */
    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        for (List<String> options : TrainingServer.start(Path.of(arguments[0]))) {
            for (String line : COMMANDS) {
                List<String> command = new ArrayList<>(List.of(line.split(" ")));
                command.addAll(options);
                Etcdctl.run(command, Terminal.ofProcess());
            }
        }
        Runtime.getRuntime().halt(0);
    }
}
