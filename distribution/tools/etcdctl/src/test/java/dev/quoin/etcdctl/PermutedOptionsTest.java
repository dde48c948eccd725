package dev.quoin.etcdctl;

import static dev.quoin.itests.support.RandomCommandLine.pick;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.itests.support.EtcdLevel;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.RandomCommandLine;
import dev.quoin.itests.support.RandomCommandLine.Option;
import dev.quoin.itests.support.Seeded;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/**
 * Each command of the real etcdctl (up to 3.5), with the options that its help lists, in random forms and places: ours
 * sends the same first request and ends with the same code. A seed takes a tenth of the commands. Those that work on files
 * are compared in {@code ctl}.
 */
@Tag("ci")
class PermutedOptionsTest {
    private static final int SHARES = 10;
    private static final String INPUT = "value(`k\\`) = `a \"b\"`\n\n--prefix=true get k\np k \"v w\"\n\n\n";

    private static final List<String> V3 = List.of(("alarm disarm;alarm list;auth disable;auth enable;check datascale;"
                    + "check perf;compaction:5;defrag;del:k;elect:e p;endpoint hashkv;endpoint health;endpoint status;get:k;"
                    + "get:a z;lease grant:9;lease keep-alive:1f;lease list;lease revoke:1f;lease timetolive:1f;lock:l;"
                    + "make-mirror:URL;member add:m;member list;member promote:1f;member remove:1f;member update:1f;"
                    + "move-leader:1f;put:k;put:k v;role add:r;role delete:r;role get:r;role grant-permission:r read k;"
                    + "role list;role revoke-permission:r k;snapshot save:FILE;txn;user add:u:p;user delete:u;user get:u;"
                    + "user grant-role:u r;user list;user passwd:u;user revoke-role:u r;version;watch:k")
            .split(";"));
    private static final List<String> V2 =
            List.of(("auth disable;auth enable;cluster-health;exec-watch:k true;get:k;ls;ls:k;"
                            + "member add:m http://127.0.0.1:1;member list;member remove:1f;member update:1f http://127.0.0.1:1;"
                            + "mk:k VALUE;mkdir:k;rm:k;rmdir:k;role add:r;role get:r;role list;role remove:r;role grant:r;"
                            + "role revoke:r;set:k VALUE;set:k VALUE;setdir:k;update:k VALUE;updatedir:k;user add:u:p;user get:u;"
                            + "user grant:u;user list;user remove:u;user revoke:u;watch:k")
                    .split(";"));

    /** They need files, DNS, a terminal or a server that speaks TLS. */
    private static final Pattern LEFT_OUT = Pattern.compile(
            "(dest-)?(cacert|cert|key|insecure-transport)|.*-file|discovery-srv|insecure-skip-tls-verify|data-dir"
                    + "|endpoints?|peers|help|version|no-sync|dest-user|write-out");

    /** They reach the same end by other requests. */
    private static final Set<String> OWN_REQUESTS =
            Set.of("make-mirror", "check datascale", "check perf", "elect", "endpoint health", "snapshot save");

    private static RecordingServer server;
    private static Path directory;

    @BeforeAll
    static void start() throws IOException {
        server = new RecordingServer();
        directory = Files.createTempDirectory("permuted");
        Files.writeString(directory.resolve("input"), INPUT);
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    @Seeded(fixedByDefault = true)
    void v3(long seed) throws Exception {
        Random random = new Random(seed);
        for (int i = Math.floorMod(seed, SHARES); i < V3.size(); i += SHARES) {
            String[] sample = V3.get(i).split(":", 2);
            List<String> command = GoText.words(sample[0]);
            RandomCommandLine line = new RandomCommandLine(random, command, arguments(random, sample));
            String url = server.v3Url();
            line.add(new Option(List.of("--endpoints"), "text"), pick(random, url, "\"" + url + "\""));
            List<Option> options = RandomCommandLine.options(help("3", command));
            assertThat(options).hasSizeGreaterThan(10);
            String format = pick(random, "simple", "json", "fields");
            line.add(new Option(List.of("--write-out", "-w"), "text"), format);
            for (Option option : options) {
                if ((option.name().equals("count-only") && !format.equals("fields"))
                        || (option.name().equals("print-value-only") && !format.equals("simple"))) {
                    continue;
                }
                int odds = option.name().equals("user") ? 8 : 3;
                boolean needed = option.name().matches("peer-urls|once")
                        || (sample[0].equals("user passwd") && option.name().equals("interactive"));
                if (!LEFT_OUT.matcher(option.name()).matches() && (needed || random.nextInt(odds) == 0)) {
                    line.add(option, value(random, option, sample[0]));
                }
            }
            compare("3", line.words(), !OWN_REQUESTS.contains(sample[0]));
        }
    }

    @Seeded(fixedByDefault = true)
    void v2(long seed) throws Exception {
        Random random = new Random(seed);
        for (int i = Math.floorMod(seed, SHARES); i < V2.size(); i += SHARES) {
            String[] sample = V2.get(i).split(":", 2);
            List<String> command = GoText.words(sample[0]);
            List<List<String>> before = v2Options(random, help("2", List.of()));
            before.add(List.of(pick(random, "--endpoints", "-endpoint", "-C", "--C", "--peers"), server.v2Url()));
            before.add(List.of(pick(random, "--no-sync", "-no-sync=1")));
            Collections.shuffle(before, random);
            List<List<String>> behind = new ArrayList<>();
            arguments(random, sample).forEach(argument -> behind.add(List.of(argument)));
            List<List<String>> last = new ArrayList<>();
            for (List<String> option : v2Options(random, help("2", command))) {
                // The real tool garbles a line in which an argument follows a bare switch, or a value begins with a
                // dash.
                if (option.size() == 1 && !option.get(0).contains("=")) {
                    last.add(option);
                } else {
                    boolean dash = option.size() == 2 && option.get(1).startsWith("-");
                    behind.add(random.nextInt(behind.size() + 1), dash ? List.of(String.join("=", option)) : option);
                }
            }
            compare(
                    "2",
                    Stream.of(before, List.of(command), behind, last)
                            .flatMap(List::stream)
                            .flatMap(List::stream)
                            .toList(),
                    !sample[0].equals("role add"));
        }
    }

    private static List<List<String>> v2Options(Random random, String help) {
        List<List<String>> chosen = new ArrayList<>();
        Pattern.compile("(?m)^   --?([\\w-]+)( [a-z]+)?(?:, --?(\\w+))?")
                .matcher(help.substring(Math.max(0, help.indexOf("OPTIONS:"))))
                .results()
                .filter(found -> !LEFT_OUT.matcher(found.group(1)).matches())
                .filter(found -> found.group(1).matches("roles|path") || random.nextInt(3) == 0)
                .forEach(found -> {
                    String type = found.group(2) == null
                            ? "switch"
                            : found.group(1).matches("ttl|.*index")
                                    ? "number"
                                    : found.group(1).endsWith("timeout") ? "duration" : "text";
                    String value = value(random, new Option(List.of("--" + found.group(1)), type), "");
                    String name = pick(random, "-", "--")
                            + (found.group(3) != null && random.nextBoolean() ? found.group(3) : found.group(1));
                    if (type.equals("switch")) {
                        chosen.add(List.of(value.equals("true") ? name : name + "=" + value));
                    } else {
                        chosen.add(random.nextBoolean() ? List.of(name, value) : List.of(name + "=" + value));
                    }
                });
        return chosen;
    }

    private static List<String> arguments(Random random, String[] sample) {
        return GoText.words(sample.length == 1 ? "" : sample[1]).stream()
                .map(word -> switch (word) {
                    case "URL" -> server.v3Url();
                    case "FILE" -> directory.resolve("snapshot").toString();
                    case "VALUE" -> pick(random, "v", "-Xss2m -Da=b", "-----BEGIN", "- a", "--debug", "-v", "-1");
                    default -> word;
                })
                .toList();
    }

    private static String value(Random random, Option option, String command) {
        return switch (option.name()) {
            case "output" -> pick(random, "simple", "json", "extended");
            case "order" -> pick(random, "descend", "DESCEND");
            case "sort-by" -> pick(random, "modify", "VALUE");
            case "consistency" -> pick(random, "l", "s");
            case "lease" -> pick(random, "1f", "0");
            case "load" -> pick(random, "s", "small");
            case "peer-urls" -> "http://127.0.0.1:1,http://127.0.0.1:2";
            case "user", "username" -> pick(random, "u:p", "-h:--", "u:a:b");
            case "once" -> "true";
            case "no-dest-prefix" -> "false";
            case "interactive" -> command.equals("txn") ? "true" : "false";
            default -> RandomCommandLine.value(random, option);
        };
    }

    private static String help(String api, List<String> command) throws Exception {
        ProcessBuilder builder = Etcdctl.process(
                Stream.concat(command.stream(), Stream.of("--help")).toArray(String[]::new));
        builder.environment().put("ETCDCTL_API", api);
        return new String(builder.start().getInputStream().readAllBytes(), UTF_8);
    }

    /** A line that the real tool refuses may be taken here. */
    private static void compare(String api, List<String> line, boolean sameRequest) throws Exception {
        ProcessBuilder builder = Etcdctl.process(line.toArray(new String[0]))
                .redirectInput(directory.resolve("input").toFile());
        builder.environment().put("ETCDCTL_API", api);
        Process real = builder.start();
        String printed = new String(real.getInputStream().readAllBytes(), UTF_8);
        int code = real.waitFor();
        String request = server.takeFirst();
        assertThat(printed).as("%s", line).doesNotContainPattern("unknown (flag|command)|not defined|invalid argument");
        if (code == Exit.BAD_ARGUMENTS || (code != 0 && request.isEmpty())) {
            return;
        }
        Run ours = new Run(
                Map.of("ETCDCTL_API", api, "QUOIN_ETCDCTL_LEVEL", EtcdLevel.NAME),
                new ByteArrayInputStream(INPUT.getBytes(UTF_8)),
                line);
        if (ours.code() == Exit.BAD_ARGUMENTS && request.contains("Authenticate")) {
            // The real tool finds options that contradict each other only after it has logged in.
            return;
        }
        String actual = outcome(ours.code(), server.takeFirst(), sameRequest);
        assertThat(actual).as("%s: %s", line, ours.err()).isEqualTo(outcome(code, request, sameRequest));
    }

    private static String outcome(int code, String request, boolean whole) {
        return "exit " + code + " after " + (whole || request.isEmpty() ? request : "a request");
    }
}
