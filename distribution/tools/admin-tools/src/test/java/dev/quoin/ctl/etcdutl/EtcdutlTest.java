package dev.quoin.ctl.etcdutl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdutlTest {
    @ParameterizedTest
    @CsvSource({
        "--help, 0, write-back",
        "write-back --help, 0, --target-version",
        "rebuild -h, 0, --endpoints",
        "nonsense, 1, nonsense",
        "version, 0, 'API version: 3.5'",
        "snapshot status, 128, exactly one argument",
        "snapshot status -w protobuf DIR/x, 4, not supported",
        "-w yaml snapshot status DIR/x, 4, unsupported output format",
        "snapshot status -- DIR/x, 1, no such file",
        "snapshot restore --nonsense, 1, nonsense",
        "snapshot restore --bump-revision=5 DIR/x, 128, --mark-compacted",
        "snapshot restore --mark-compacted DIR/x, 128, --mark-compacted",
        "snapshot restore --name=other DIR/x, 1, find local name",
        "snapshot restore --initial-advertise-peer-urls=nowhere DIR/x, 1, scheme://host:port",
        "defrag, 1, --data-dir",
        "defrag --data-dir=DIR --, 1, Failed to defragment",
        "migrate --data-dir=DIR --target-version=3.4, 128, not supported",
        "backup --data-dir=DIR --backup-dir=DIR/b, 1, no WAL",
        "check v2store --data-dir=DIR, 1, no WAL",
        "completion zsh, 0, '#compdef etcdutl'",
        "completion fish, 0, -l bump-revision",
        "completion powershell, 0, Register-ArgumentCompleter",
        "completion csh, 1, the shell must be",
        "completion, 1, SHELL",
        "write-back, 1, --data-dir",
        "write-back --data-dir=DIR --target-version=x, 1, is not a version",
        "write-back --data-dir DIR, 1, 'etcdutl: '",
    })
    void answersWithoutAStackTrace(String line, int status, String text, @TempDir Path directory) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        String[] arguments = line.replace("DIR", directory.toString()).split(" ");
        assertThat(Etcdutl.execute(Etcdutl.commandLine(Map.of()).setOut(writer).setErr(writer), arguments))
                .isEqualTo(status);
        assertThat(output.toString()).contains(text).doesNotContain("\tat ");
    }

    @ParameterizedTest
    @CsvSource({
        "mig, migrate migrate-v2",
        "-w json snapshot re, restore",
        "snapshot restore file --b, --bump-revision",
        "defrag --data-dir snapshot --w, --wal-dir --write-out"
    })
    @Tag("ci")
    void bashCompletesCommandsAndOptions(String typed, String candidates) throws IOException {
        StringWriter script = new StringWriter();
        Etcdutl.commandLine(Map.of()).setOut(new PrintWriter(script)).execute("completion", "bash");
        script.append("COMP_WORDS=(etcdutl " + typed + "); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _etcdutl;")
                .append("echo \"${COMPREPLY[*]}\"");
        Process bash = new ProcessBuilder("bash", "-c", script.toString()).start();
        assertThat(new String(bash.getInputStream().readAllBytes(), UTF_8)
                        .strip()
                        .split(" ", -1))
                .containsExactlyInAnyOrder(candidates.split(" ", -1));
    }
}
