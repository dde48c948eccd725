package dev.quoin.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Http;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.itests.support.EtcdLevel;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Our etcdctl and the real one run the same script against a new real etcd on the same ports: output and exit codes agree. */
@Timeout(600)
@Tag("ci")
class TranscriptTest {
    private static final Pattern LINE = Pattern.compile("(?:3\\.(\\d): )?(\\* )?(.*?)(?: < (\".*\"))?");
    private static final Pattern ID = Pattern.compile(
            "(lease|Member|with ID) +([0-9a-f]{12,16}) (granted with TTL\\(6000s\\)\n|added|to cluster)");

    @TempDir
    Path directory;

    private final int peerPort = Ports.free();
    private final String url = "http://127.0.0.1:" + Ports.free();

    private interface Tool {
        String run(Map<String, String> variables, String input, List<String> arguments) throws Exception;
    }

    @Test
    void v3() throws Exception {
        compare("3", "--write-out", List.of("simple", "json", "fields", "table", "protobuf"));
    }

    /** Only the versions up to 3.5 have the v2 commands, and they print the same. */
    @Test
    void v2() throws Exception {
        compare("2", "--output", List.of("simple", "json", "extended"));
    }

    private void compare(String api, String option, List<String> formats) throws Exception {
        List<String> expected = transcript(api, option, formats, (variables, input, arguments) -> {
            ProcessBuilder builder =
                    new ProcessBuilder(SystemEtcd.CLIENT.toString()).redirectError(ProcessBuilder.Redirect.DISCARD);
            // By the shell, so that the bytes of arguments do not depend on this JVM's locale.
            String script = "exec "
                    + Stream.concat(builder.command().stream(), arguments.stream())
                            .map(word -> "'" + word.replace("'", "'\\''") + "'")
                            .collect(Collectors.joining(" "));
            builder.command(
                    "sh",
                    Files.write(directory.resolve("command"), Utf8.bytes(script).toByteArray())
                            .toString());
            builder.redirectInput(
                    Files.write(directory.resolve("input"), Utf8.bytes(input).toByteArray())
                            .toFile());
            builder.environment().putAll(variables);
            Process process = builder.start();
            return Utf8.text(ByteString.readFrom(process.getInputStream())) + "exit " + process.waitFor();
        });
        List<String> actual = transcript(api, option, formats, (variables, input, arguments) -> {
            Run run = new Run(variables, Utf8.bytes(input).newInput(), arguments);
            int code = run.code();
            return run.out() + "exit " + code;
        });
        assertThat(IntStream.range(0, expected.size())
                        .filter(i -> !expected.get(i).equals(actual.get(i)))
                        .mapToObj(i -> "\netcd: " + expected.get(i) + "\nours: " + actual.get(i)))
                .isEmpty();
        assertThat(expected).filteredOn(step -> step.endsWith("exit 0")).hasSizeGreaterThan(expected.size() / 2);
    }

    private List<String> transcript(String api, String option, List<String> formats, Tool tool) throws Exception {
        Map<String, String> variables =
                Map.of("ETCDCTL_API", api, "ETCDCTL_ENDPOINTS", url, "QUOIN_ETCDCTL_LEVEL", EtcdLevel.NAME);
        List<String> options = new ArrayList<>(
                List.of("--listen-client-urls=" + url, "--advertise-client-urls=" + url, "--bcrypt-cost=4"));
        if (api.equals("2")) {
            options.add("--enable-v2");
        }
        List<String> steps = new ArrayList<>();
        String id = "no id yet";
        try (Server etcd = Server.of(Server.Kind.ETCD, Files.createTempDirectory(directory, "data"))
                .peerUrl("http://127.0.0.1:" + peerPort)
                .launch(options.toArray(String[]::new))) {
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> etcd.process().isAlive()
                            && !new Http(null, Duration.ofSeconds(5), "")
                                    .get(url + "/version")
                                    .body()
                                    .contains("not_decided"));
            for (String text : Files.readAllLines(Path.of("src/test/resources/v" + api + ".txt"))) {
                Matcher line = LINE.matcher(text);
                if (text.startsWith("#")
                        || !line.matches()
                        || (line.group(1) != null && !EtcdLevel.from3(Integer.parseInt(line.group(1))))) {
                    continue;
                }
                for (String format : line.group(2) == null ? List.of("") : formats) {
                    List<String> arguments =
                            new ArrayList<>(format.isEmpty() ? List.of() : List.of(option + "=" + format));
                    arguments.addAll(GoText.words(line.group(3).replaceAll("LEASE|MEMBER", id)));
                    String output =
                            tool.run(variables, line.group(4) == null ? "" : GoText.unquote(line.group(4)), arguments);
                    Matcher printed = ID.matcher(output);
                    id = printed.find() ? printed.group(2) : id;
                    steps.add(format + " " + text + "\n" + normalized(text, output, id));
                }
            }
        }
        return steps;
    }

    /** Without what differs from run to run: new ids, times, and sizes on disk. */
    private static String normalized(String command, String output, String id) {
        String text = output.replaceAll(" +" + id + "|" + id, " ID")
                .replaceAll(
                        "(?<!\\d)\\d{12,19}(?!\\d)",
                        command.startsWith("lease") || command.contains("* lease") ? "ID" : "$0")
                .replaceAll("\\b599\\d", "6000")
                .replaceAll("[0-9.]+(µs|ms|s)\\b(?!\\))", "TIME");
        // Members are listed in the order of their ids.
        text = text.replaceAll("(second=[^,]*),(m=[^\"]*)", "$2,$1");
        if (command.contains("endpoint status")) {
            text = text.replaceAll("(?i)(dbSize(InUse)?\" ?: ?)\\d+|\\d+( kB|%)", "SIZE");
            // A table pads a size by its number of digits.
            text = text.replaceAll(" +SIZE", " SIZE");
        }
        return command.contains("endpoint health") ? text.replaceAll("([- ─])\\1+", "$1") : text;
    }
}
