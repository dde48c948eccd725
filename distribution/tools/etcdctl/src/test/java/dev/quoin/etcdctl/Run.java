package dev.quoin.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.etcdctl.cli.Utf8;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** One command line, run by our etcdctl in this JVM. */
final class Run {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Terminal terminal;
    private final CompletableFuture<Integer> exit;

    Run(Map<String, String> variables, InputStream input, List<String> arguments) {
        terminal = new Terminal(input, out, err, variables);
        exit = CompletableFuture.supplyAsync(() -> Etcdctl.run(arguments, terminal), task -> new Thread(task).start());
    }

    static Run of(String endpoint, String line) {
        return new Run(
                Map.of("ETCDCTL_ENDPOINTS", endpoint, "ETCDCTL_COMMAND_TIMEOUT", "60s", "QUOIN_TERMINAL", "1"),
                InputStream.nullInputStream(),
                GoText.words(line));
    }

    int code() {
        return exit.join();
    }

    int interrupt() {
        terminal.interrupt();
        return code();
    }

    /** What it has printed so far. */
    String out() {
        return Utf8.text(ByteString.copyFrom(out.toByteArray()));
    }

    String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    /** The output of a command that must succeed. */
    String result() {
        assertThat(code()).as(this::err).isZero();
        return out();
    }
}
