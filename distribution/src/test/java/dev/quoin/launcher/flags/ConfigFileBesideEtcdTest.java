package dev.quoin.launcher.flags;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The real etcd reads the same files. Each has an election timeout that is too long, so both programs end before they listen,
 * and their message shows the number that they have read. {@link ConfigFileTest} has the spellings that only Quoin takes.
 */
@Tag("ci")
class ConfigFileBesideEtcdTest {
    private static final String KEY = "election-timeout";
    private static final String LINE = KEY + ": 60000\n";
    private static final Pattern OUTCOME = Pattern.compile("election-timeout\\[\\d+ms\\] is too long");
    private static final Pattern UNREADABLE = Pattern.compile("error converting YAML to JSON|save it as UTF-8");
    private static final Pattern WRONG_TYPE = Pattern.compile("cannot unmarshal|line \\d+: invalid [a-z.-]+: expected");

    @TempDir
    Path directory;

    static Stream<byte[]> files() {
        Stream<String> numbers = Stream.of(
                        "60000",
                        "+60000",
                        "6e4",
                        "6.0E+04",
                        "60000.0",
                        "60000.5",
                        "60_000",
                        "0xEA60",
                        "0165140",
                        "0o165140",
                        "0b1110101001100000",
                        "080000",
                        "-60000",
                        "1000:00",
                        "2031-03-09",
                        "60000ms",
                        "yes",
                        "60,000",
                        "!!int '60000'",
                        "[60000]",
                        "{{timeout}}",
                        "60000 # ms",
                        "\n  60000")
                .map(number -> KEY + ": " + number + "\n");
        Stream<String> forms = Stream.of(
                "Election-Timeout: 60000",
                "ELECTION-TIMEOUT: 70000\n" + LINE,
                LINE + "ELECTION-TIMEOUT: 70000",
                LINE + KEY + ": 70000",
                KEY + ":\t60000\t# ms\nname:\t\"m\"\t\n",
                KEY + ": 60000\r\nname: m\r\n",
                "\uFEFF" + LINE,
                "%YAML 1.1\n---\n" + LINE + "...\n",
                LINE + "---\n" + KEY + ": 70000\n",
                LINE + "---\n",
                "base: &base {" + KEY + ": 60000}\n<<: *base\n",
                "t: &t 60000\n" + KEY + ": *t",
                "{\n\t\"name\": \"a\\/b\",\n\t\"log-outputs\": [\n\t\t\"stderr\"\n\t],\n\t\"" + KEY + "\":\t6e4\n}\n",
                LINE + "client-transport-security:\n\tauto-tls: true\n",
                LINE + "client-transport-security: none\n",
                LINE + "client-transport-security:\n",
                LINE + "Client-Transport-Security: {Auto-TLS: 2}\n",
                LINE + "pre-vote: y\nstrict-reconfig-check: OFF\n",
                LINE + "pre-vote: tRUE\n",
                LINE + "name: 🙂\ndata-dir:\td\n",
                LINE + "log-outputs: [[stderr]]\n",
                "ETCD_NAME=m\nETCD_ELECTION_TIMEOUT=60000\n",
                "- " + LINE,
                KEY + ":60000\n",
                LINE + " name: m\n");
        return Stream.concat(
                Stream.concat(numbers, forms).map(text -> text.getBytes(UTF_8)),
                Stream.of(
                        LINE.getBytes(UTF_16),
                        ("\uFEFF" + LINE).getBytes(UTF_16LE),
                        LINE.getBytes(UTF_16LE),
                        (LINE + "name: küche\n").getBytes(ISO_8859_1)));
    }

    @ParameterizedTest
    @MethodSource("files")
    void readsWhatEtcdReads(byte[] content) throws Exception {
        String file = Files.write(directory.resolve("etcd.yaml"), content).toString();
        // Ours first: a file that is accepted would start a server.
        String ours = outcome(String.join(
                "\n", Launched.with(directory, "--config-file", file).log()));
        Process etcd = new ProcessBuilder("timeout", "20", "etcd", "--config-file", file)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String theirs = outcome(new String(etcd.getInputStream().readAllBytes(), UTF_8));
        assertThat(ours).as(new String(content, UTF_8)).isEqualTo(theirs);
    }

    private static String outcome(String log) {
        if (WRONG_TYPE.matcher(log).find()) {
            return "a value of the wrong type";
        } else if (UNREADABLE.matcher(log).find()) {
            return "a file that is no YAML";
        }
        Matcher outcome = OUTCOME.matcher(log);
        assertThat(outcome.find()).as(log).isTrue();
        return outcome.group();
    }
}
