package dev.quoin.compat.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** An archive's directory, and {@code quoin archive} on it. */
record Archive(Path directory) {

    Program start(String endpoints, String... options) throws IOException {
        ProcessBuilder command = command("run", "--to=" + directory, "--endpoints=" + endpoints);
        command.command().addAll(List.of(options));
        return Program.start(command, Path.of(directory + ".log"));
    }

    Output run(String name, String... options) throws IOException {
        return Tools.quoin(Stream.concat(Stream.of("archive", name, "--from=" + directory), Stream.of(options))
                .toArray(String[]::new));
    }

    Output runWithHeap(String heap, String... words) throws IOException {
        ProcessBuilder command = command(words);
        command.environment().put("QUOIN_JAVA_OPTS", "-Xmx" + heap);
        return Program.run(command, "");
    }

    String print(String name, String... options) throws IOException {
        Output output = run(name, options);
        assertThat(output.status()).as(output.text()).isZero();
        return output.text();
    }

    static ProcessBuilder command(String... words) {
        ProcessBuilder command =
                new ProcessBuilder(Distribution.program("quoin").toString(), "archive");
        command.command().addAll(List.of(words));
        return command;
    }

    List<Path> files(String prefix) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    /** Waits until a revision is stored, and its hash. */
    void awaitHash(Program archiver, long revision) {
        Path manifest = directory.resolve("archive.json");
        archiver.await(
                "the hash of revision " + revision,
                () -> Files.exists(manifest) && Files.readString(manifest).contains("\"revision\":" + revision + ","));
    }

    Archive copy(Path target) throws IOException {
        Program.output("cp", "-r", directory, target);
        return new Archive(target);
    }
}
