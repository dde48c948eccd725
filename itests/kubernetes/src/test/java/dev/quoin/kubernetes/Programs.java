package dev.quoin.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.itests.support.Starts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds and runs programs. They inherit almost no variables, so that none finds a user's cluster, proxy or account. */
final class Programs {
    static final Path QUOIN = Path.of(System.getProperty("quoin.home")).normalize();
    static final Path MANIFESTS = QUOIN.resolve("kubernetes");
    static final String CHART = MANIFESTS.resolve("helm/etcd-operator").toString();

    private static final Path TARGET = Path.of("target").toAbsolutePath();

    /** How a program ended, and its standard output and error. */
    record Result(int code, String output) {}

    private Programs() {}

    static String quoin(String program) {
        return QUOIN.resolve("bin").resolve(program).toString();
    }

    static boolean installed(String program) {
        return run(List.of("sh", "-c", "command -v " + program), Map.of(), "").code() == 0;
    }

    static List<String> command(List<String> start, String... rest) {
        return Stream.concat(start.stream(), Stream.of(rest)).toList();
    }

    static ProcessBuilder builder(List<String> command, Map<String, String> variables) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.keySet().retainAll(List.of("PATH"));
        environment.put("HOME", TARGET.resolve("home").toString());
        environment.put("KUBECONFIG", "/dev/null");
        environment.put("KUBERNETES_AUTH_TRYSERVICEACCOUNT", "false");
        environment.put("QUOIN_SHARE_CLASSES", "use");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        environment.put(
                "QUOIN_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Duser.home=" + environment.get("HOME"));
        environment.putAll(variables);
        return Starts.counted(builder);
    }

    static Path log(String name) {
        return TARGET.resolve("logs").resolve(name + ".log");
    }

    static Process start(String log, List<String> command, Map<String, String> variables) throws IOException {
        Files.createDirectories(log(log).getParent());
        return builder(command, variables)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(log).toFile()))
                .start();
    }

    static Result run(List<String> command, Map<String, String> variables, String input) {
        try {
            Process process = builder(command, variables).start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(UTF_8));
            }
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return new Result(process.onExit().join().exitValue(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The output of a program that must succeed. */
    static String output(List<String> command, Map<String, String> variables, String input) {
        Result result = run(command, variables, input);
        if (result.code() != 0) {
            throw new IllegalStateException(command + " failed: " + result.output());
        }
        return result.output();
    }
}
