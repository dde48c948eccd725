package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An operator's directory with a key pair, jars and a deployment file, and the commands of {@code quoin deploy} on them. */
public final class Deployer {
    public static final String RULE = "com.example.rule";
    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="%s" init="1"
                           configuration-pid="com.example.rule" configuration-policy="require">
              <implementation class="com.example.rule.RuleFilter"/>
              <property name="fails-on" value="%s"/>
              <service><provide interface="dev.quoin.api.filter.RequestFilter"/></service>
            </scr:component>
            """;

    private final Path directory;
    private final List<String> options = new ArrayList<>();

    public Deployer(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        assertThat(Tools.quoin("deploy", "keygen", signingKey()).text()).contains("--deploy-public-keys=");
    }

    public String signingKey() {
        return "--signing-key=" + directory.resolve("deploy.key");
    }

    public Path publicKey() {
        return directory.resolve("deploy.pub");
    }

    /** Makes a member that does not run yet follow this operator's deployments. */
    public Server trustedBy(Server member) {
        return member.flags("--deploy-public-keys=" + publicKey()).variable("MEMBER", member.name());
    }

    /** Starts three members that follow this operator's deployments. The first is a process, and the others are embedded. */
    Cluster startThreeWithOneProcess(Path data) throws IOException {
        return Members.startThree(data, member -> {
            if (!trustedBy(member).name().equals("m1")) {
                member.alwaysEmbedded();
            }
        });
    }

    /** Adds an option to all later commands. */
    public void use(String option) {
        options.add(option);
    }

    /** Packs the filter. Each version has one component more, so that going back must drop one. */
    public Path rule(int version, String failsOn) throws IOException {
        Map<String, String> components = new TreeMap<>();
        for (int i = 1; i <= version; i++) {
            components.put("OSGI-INF/rule" + i + ".xml", COMPONENT.formatted("rule" + i, failsOn));
        }
        return ThirdParty.pack(
                directory,
                RULE,
                version + ".0.0",
                Map.of(
                        "Import-Package",
                        "com.google.protobuf,dev.quoin.api.filter,dev.quoin.api.server,dev.quoin.rpc.etcdserverpb",
                        "Service-Component",
                        String.join(",", components.keySet())),
                components);
    }

    /** Writes a file that configures and requires the filter, whose jar must be among the given ones. */
    public String file(String engine, Path... jars) throws IOException {
        return text("""
                bundles: %s
                configurations:
                  com.example.rule:
                    prefix: forbidden/
                    member: {env: MEMBER}
                required-filters: [com.example.rule]
                engine: %s
                trial: 1s
                """.formatted(List.of(jars), engine));
    }

    public String text(String yaml) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "cluster", ".yaml"), yaml)
                .toString();
    }

    public String succeeds(String command, String... arguments) {
        return run(0, command, arguments);
    }

    public String fails(String command, String... arguments) {
        return run(1, command, arguments);
    }

    private String run(int status, String command, String... arguments) {
        Output output = Tools.quoin(line(command, arguments).toArray(String[]::new));
        System.out.println("$ quoin deploy " + command + "\n" + output.text());
        assertThat(output.status()).as(output.text()).isEqualTo(status);
        return output.text();
    }

    /** Starts {@code apply} as a process, which can be killed. */
    public Program startApply(String... arguments) throws IOException {
        List<String> line = line("apply", arguments);
        line.add(0, Distribution.program("quoin").toString());
        return Program.start(new ProcessBuilder(line), directory.resolve("apply.log"));
    }

    /** Waits until every member runs what is in force. */
    public void awaitConverged() {
        Await.that("all members run the deployment")
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    Output output = Tools.quoin(line("status", "--check").toArray(String[]::new));
                    assertThat(output.status()).as(output.text()).isZero();
                });
    }

    private List<String> line(String command, String... arguments) {
        List<String> line = new ArrayList<>(List.of("deploy", command));
        if (!command.equals("status")) {
            line.addAll(List.of(signingKey(), "--timeout=" + Await.LIMIT.toSeconds() + "s"));
        }
        line.addAll(options);
        line.addAll(List.of(arguments));
        return line;
    }
}
