package dev.quoin.compat.cluster;

import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The real {@code etcdctl} with a command that goes on until it is interrupted. */
final class Tool {
    private Tool() {}

    static Program start(Path directory, String endpoints, String... command) throws IOException {
        ProcessBuilder builder = Etcdctl.process("--endpoints=" + endpoints);
        builder.command().addAll(List.of(command));
        return Program.start(builder, Files.createTempFile(directory, command[0], ".txt"));
    }

    /** Waits until it has printed so many lines, and returns its output. */
    static String awaitLines(Program tool, int count) {
        tool.await("line " + count, () -> tool.log().lines().count() >= count);
        return tool.log();
    }
}
