package dev.quoin.compat.v2;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Distribution;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The distribution's {@code bin/quoin}. */
final class QuoinCommand {

    private QuoinCommand() {}

    /** Runs a command that must succeed. */
    static void run(Path dataDirectory, String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(Distribution.program("quoin").toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("ETCD_DATA_DIR", dataDirectory.toString());
        Process process = builder.start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(text).isZero();
    }
}
