package dev.quoin.ctl.etcdutl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdutlTest {
    @ParameterizedTest
    @CsvSource({
        "--help, 0, write-back",
        "write-back --help, 0, --target-version",
        "rebuild -h, 0, --endpoints",
        "nonsense, 2, nonsense",
        "write-back, 1, --data-dir",
        "write-back --data-dir=DIR --target-version=x, 1, is not a version",
        "write-back --data-dir DIR, 1, 'etcdutl: '",
    })
    void answersWithoutAStackTrace(String line, int status, String text, @TempDir Path directory) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        String[] arguments = line.replace("DIR", directory.toString()).split(" ");
        assertThat(Etcdutl.commandLine().setOut(writer).setErr(writer).execute(arguments))
                .isEqualTo(status);
        assertThat(output.toString()).contains(text).doesNotContain("\tat ");
    }
}
