package dev.quoin.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Client;
import dev.quoin.ctl.etcdhelper.Etcdhelper;
import dev.quoin.ctl.etcdutl.Etcdutl;
import dev.quoin.ctl.quoin.Quoin;
import dev.quoin.etcdctl.cli.ConnectionOptions;
import dev.quoin.etcdctl.cli.ConnectionOptions.Credentials;
import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.etcdctl.v3.V3Commands;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Every command that connects to a cluster, against an etcd with authentication. */
@Tag("ci")
final class ClusterOptionsTest {
    private static Server etcd;

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        SystemEtcd.assumeInstalled();
        etcd = SystemEtcd.start(data, "--heartbeat-interval=10", "--election-timeout=100", "--bcrypt-cost=4");
        for (String line : List.of("put pear green", "user add root:pw", "auth enable")) {
            Etcdctl.print(("--endpoints=" + etcd.endpoint() + " " + line).split(" ", -1));
        }
    }

    @AfterAll
    static void stop() {
        if (etcd != null) {
            etcd.close();
        }
    }

    /** Finds them by their options, so that a new command with options of its own fails this test. */
    private static Stream<CommandSpec> connecting() {
        return Stream.of(
                        Quoin.commandLine(),
                        Etcdutl.commandLine(Map.of()),
                        Etcdhelper.commandLine(System.out, System.err))
                .flatMap(ClusterOptionsTest::withSubcommands)
                .filter(command ->
                        Stream.of("--endpoints", "--endpoint", "--cacert").anyMatch(command.optionsMap()::containsKey));
    }

    private static Stream<CommandSpec> withSubcommands(CommandLine line) {
        return Stream.concat(
                Stream.of(line.getCommandSpec()),
                line.getSubcommands().values().stream().distinct().flatMap(ClusterOptionsTest::withSubcommands));
    }

    static List<CommandSpec> commands() {
        List<CommandSpec> commands = connecting().toList();
        assertThat(commands.stream().map(CommandSpec::qualifiedName))
                .contains("etcdutl rebuild", "etcdhelper", "quoin usage", "quoin archive run", "quoin limit set");
        return commands;
    }

    /** A command line with its variables and its standard input. */
    private record Form(String line, Map<String, String> variables, String input) {}

    private static List<Form> forms() {
        String endpoints = "--endpoints " + etcd.endpoint();
        return List.of(
                new Form(endpoints + " --user root:pw", Map.of(), ""),
                new Form(endpoints + " --user root --password pw", Map.of(), ""),
                new Form(endpoints + " --user root", Map.of(), "pw\n"),
                new Form(endpoints + " --user root", Map.of("ETCDCTL_PASSWORD", "pw"), ""),
                new Form(
                        "--dial-timeout=1m",
                        Map.of("ETCDCTL_ENDPOINTS", etcd.endpoint(), "ETCDCTL_USER", "root:pw"),
                        ""));
    }

    @Test
    void etcdctlLogsInWithEachForm() {
        for (Form form : forms()) {
            printed.reset();
            V3Commands.run(List.of((form.line + " --command-timeout=1m get pear").split(" ", -1)), terminal(form));
            assertThat(printed.toString(UTF_8)).contains("green");
        }
    }

    @ParameterizedTest
    @MethodSource("commands")
    void takesWhatEtcdctlTakes(CommandSpec command) throws Exception {
        ConnectionOptions.ALL.forEach(
                option -> assertThat(command.optionsMap().keySet()).containsAll(option.names()));
        for (Form form : forms()) {
            try (Client client = parse(command, form).connect()) {
                assertThat(client.get("pear").join()).as(form.line).isPresent();
            }
        }
        assertThat(parse(command, new Form("--insecure-transport=false", Map.of(), ""))
                        .tls())
                .isNotNull();
        assertThat(parse(command, new Form("--insecure-skip-tls-verify word", Map.of(), ""))
                        .tls())
                .isNotNull();
        assertThat(parse(command, new Form("--command-timeout=7s", Map.of(), ""))
                        .commandTimeout())
                .contains(Duration.ofSeconds(7));
        assertThatThrownBy(parse(command, new Form("--user=root", Map.of(), ""))::credentials)
                .hasMessageContaining("ETCDCTL_PASSWORD");
        assertThatThrownBy(parse(command, new Form("--user=a:b", Map.of("ETCDCTL_CACERT", "missing.pem"), ""))::tls)
                .hasMessageContaining("missing.pem");
    }

    @ParameterizedTest
    @MethodSource("commands")
    void anOptionTakesPrecedenceOverVariables(CommandSpec command) throws Exception {
        Map<String, String> variables = Map.of(
                "ETCDCTL_ENDPOINTS",
                "other:1",
                "ETCDCTL_DISCOVERY_SRV",
                "not a domain",
                "ETCDCTL_USER",
                "other",
                "ETCDCTL_PASSWORD",
                "other");
        ClusterOptions options = parse(command, new Form("--endpoints=a:1,b:2 --user=root:pw", variables, ""));
        assertThat(options.endpoints()).containsExactly("a:1", "b:2");
        assertThat(options.credentials()).isEqualTo(new Credentials("root", "pw", ""));
    }

    /** Ignores the errors about the command's own arguments. */
    private ClusterOptions parse(CommandSpec command, Form form) {
        command.parser().collectErrors(true);
        String line = (command.qualifiedName() + " " + form.line).split(" ", 2)[1];
        command.root().commandLine().parseArgs(line.split(" ", -1));
        ClusterOptions options = command.mixins().values().stream()
                .map(CommandSpec::userObject)
                .filter(ClusterOptions.class::isInstance)
                .map(ClusterOptions.class::cast)
                .findFirst()
                .orElseThrow();
        options.use(terminal(form));
        return options;
    }

    private Terminal terminal(Form form) {
        return new Terminal(new ByteArrayInputStream(form.input.getBytes(UTF_8)), printed, printed, form.variables);
    }
}
