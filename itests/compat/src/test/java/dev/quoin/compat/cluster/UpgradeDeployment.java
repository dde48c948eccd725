package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.TestJar;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A required filter with a configuration, which is compiled against the jars of an earlier release and deployed to the cluster. */
final class UpgradeDeployment {
    private static final String SOURCE = """
            package com.example.rule;

            import dev.quoin.api.filter.*;
            import dev.quoin.api.server.*;

            public class Rule implements RequestFilter {
                private final String refusal;

                public Rule(java.util.Map<String, Object> properties) {
                    refusal = "refused by jar %d and configuration " + properties.get("number");
                }

                public void check(FilteredRequest request) throws MemberException {
                    if (request.puts().stream().anyMatch(put -> put.getKey().toStringUtf8().equals("forbidden"))) {
                        throw new MemberException(EtcdError.Code.INVALID_ARGUMENT, refusal);
                    }
                }
            }
            """;
    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="rule" init="1" configuration-policy="require">
              <implementation class="com.example.rule.Rule"/>
              <service><provide interface="dev.quoin.api.filter.RequestFilter"/></service>
            </scr:component>
            """;
    private static final String IMPORTS =
            "com.google.protobuf,dev.quoin.api.filter,dev.quoin.api.server,dev.quoin.rpc.etcdserverpb";

    private final Path directory;
    private final Path earlier;
    private final String user;
    private int inForce;
    private int previous;

    UpgradeDeployment(Path directory, Path earlier, String user) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.earlier = earlier;
        this.user = user;
        Program.output(earlier.resolve("bin/quoin"), "deploy", "keygen", signingKey());
    }

    String memberFlag() {
        return "--deploy-public-keys=" + directory.resolve("deploy.pub");
    }

    /** Deploys a version of the jar and of its configuration, with the command of the release in {@code home}. */
    void apply(Path home, Cluster cluster, int version) throws IOException {
        String yaml = "{bundles: ['%s'], required-filters: [com.example.rule], configurations: {rule: {number: '%d'}}}";
        Path file = Files.writeString(directory.resolve("cluster.yaml"), yaml.formatted(jar(version), version));
        Program.output(home.resolve("bin/quoin"), "deploy", "apply", file, signingKey(), user, endpoints(cluster));
        assertChanged(cluster, version);
    }

    void rollBack(Path home, Cluster cluster) throws IOException {
        Program.output(home.resolve("bin/quoin"), "deploy", "rollback", signingKey(), user, endpoints(cluster));
        assertChanged(cluster, previous);
    }

    private void assertChanged(Cluster cluster, int version) throws IOException {
        previous = inForce;
        inForce = version;
        for (Server member : cluster.members()) {
            assertInForce(member);
        }
    }

    void assertInForce(Server member) throws IOException {
        assertThat(member.tryPrint(user, "put", "forbidden", "x"))
                .contains("refused by jar %1$d and configuration %1$d".formatted(inForce));
    }

    private Path jar(int version) throws IOException {
        Path classes = Files.createTempDirectory(directory, "classes");
        Path source = Files.writeString(directory.resolve("Rule.java"), SOURCE.formatted(version));
        try (Stream<Path> files = Files.walk(earlier.resolve("system"))) {
            String classPath = files.map(Path::toString)
                    .filter(file -> file.endsWith(".jar"))
                    .collect(Collectors.joining(File.pathSeparator));
            run("javac", "-proc:none", "-cp", classPath, "-d", classes, source);
        }
        String type = "com/example/rule/Rule.class";
        return TestJar.bundle("com.example.rule", version + ".0.0")
                .header("Import-Package", IMPORTS)
                .header("Service-Component", "rule.xml")
                .text("rule.xml", COMPONENT)
                .file(type, Files.readAllBytes(classes.resolve(type)))
                .write(directory.resolve("rule-" + version + ".jar"));
    }

    private static void run(String tool, Object... arguments) {
        String[] words = Stream.of(arguments).map(String::valueOf).toArray(String[]::new);
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, words))
                .isZero();
    }

    private String signingKey() {
        return "--signing-key=" + directory.resolve("deploy.key");
    }

    private static String endpoints(Cluster cluster) {
        return "--endpoints=" + cluster.endpoints();
    }
}
