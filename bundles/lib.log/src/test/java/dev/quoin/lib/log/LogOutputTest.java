package dev.quoin.lib.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LogOutputTest {
    private static final String LINE = "x".repeat(1_023) + "\n";

    @TempDir
    Path directory;

    @Test
    void whatIsWrittenAfterTheCloseIsLostUntilItIsOpenedAgain() throws IOException {
        Path file = directory.resolve("etcd.log");
        LogOutput output = LogOutput.open(new LogSettings(LogLevel.INFO, LineForm.JSON, List.of(file.toString())));
        output.write(LogLevel.INFO, "before\n");
        output.close();
        output.write(LogLevel.INFO, "between\n");
        output.reopen();
        output.write(LogLevel.INFO, "after\n");
        output.close();
        assertThat(Files.readAllLines(file)).containsExactly("before", "after");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void linesForAPipeThatNobodyReadsAreDroppedAndCounted() throws Exception {
        Path pipe = pipe();
        // Opening it for writing too does not wait for a writer.
        try (RandomAccessFile reader = new RandomAccessFile(pipe.toFile(), "rw");
                LogOutput output = open(pipe)) {
            int written = 2 * LineQueue.BYTES_MAX / LINE.length();
            for (int i = 0; i < written; i++) {
                output.write(LogLevel.INFO, LINE);
            }
            BufferedReader lines = new BufferedReader(
                    new InputStreamReader(new FileInputStream(reader.getFD()), StandardCharsets.UTF_8));
            int read = 0;
            int dropped = 0;
            while (read + dropped < written) {
                String line = lines.readLine();
                if (line.contains("dropped log lines")) {
                    dropped += Integer.parseInt(line.replaceAll(".*\"lines\":(\\d+).*", "$1"));
                } else {
                    read++;
                }
            }
            assertThat(read + dropped).isEqualTo(written);
            assertThat(dropped).isPositive();
            assertThat(read * LINE.length()).isGreaterThanOrEqualTo(LineQueue.BYTES_MAX);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aReaderThatKeepsUpHasEveryLineAfterTheClose() throws Exception {
        Path pipe = pipe();
        Path copy = directory.resolve("copy");
        Process reader = new ProcessBuilder("cat", pipe.toString())
                .redirectOutput(copy.toFile())
                .start();
        List<String> lines =
                IntStream.range(0, 20_000).mapToObj(i -> "line " + i).toList();
        try (LogOutput output = open(pipe)) {
            lines.forEach(line -> output.write(LogLevel.INFO, line + "\n"));
        }
        assertThat(reader.waitFor()).isZero();
        assertThat(Files.readAllLines(copy)).isEqualTo(lines);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void theCloseGivesUpOnAReaderThatHasStopped() throws Exception {
        Path pipe = pipe();
        try (RandomAccessFile reader = new RandomAccessFile(pipe.toFile(), "rw")) {
            try (LogOutput output = open(pipe)) {
                output.write(LogLevel.INFO, LINE.repeat(2_000));
            }
            assertThat(reader.readLine()).isEqualTo(LINE.strip());
        }
    }

    private Path pipe() throws IOException, InterruptedException {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        return pipe;
    }

    private static LogOutput open(Path pipe) throws IOException {
        LogOutput output = LogOutput.open(new LogSettings(LogLevel.INFO, LineForm.JSON, List.of(pipe.toString())));
        output.stopWaiting();
        return output;
    }
}
