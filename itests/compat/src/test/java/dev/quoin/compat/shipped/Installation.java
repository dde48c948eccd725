package dev.quoin.compat.shipped;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An unpacked tarball. It stays in {@code target} with its class caches, until the build makes a new tarball.
 *
 * @param whole the home of the whole distribution, whose members the rows may start for the tools of a trimmed one
 */
record Installation(Path home, Path whole) {
    private static final Path PLACE = Path.of("target/shipped").toAbsolutePath();

    static Installation unpack() throws IOException {
        Path tarball = Distribution.HOME.resolveSibling("quoin-" + System.getProperty("quoin.version") + ".tar.gz");
        Path home = PLACE.resolve("whole");
        Path unpacked = PLACE.resolve("unpacked");
        if (!Files.exists(unpacked)
                || Files.getLastModifiedTime(unpacked).compareTo(Files.getLastModifiedTime(tarball)) < 0) {
            Program.output("rm", "-rf", PLACE);
            Program.output("tar", "xzf", tarball, "--strip-components=1", "-C", Files.createDirectories(home));
            Files.createFile(unpacked);
        }
        return new Installation(home, home);
    }

    /** Returns the distribution of the first example in {@code custom-distributions.md}. */
    Installation trim() throws IOException {
        Path trimmed = PLACE.resolve("trimmed");
        if (!Files.exists(trimmed)) {
            Program.output(shell(
                    "quoin-distribution --features api-v3,storage-memory --tools etcdctl,quoin --output trimmed.tar.gz"
                            + " && tar xzf trimmed.tar.gz",
                    PLACE));
        }
        return new Installation(trimmed, whole);
    }

    boolean isTrimmed() {
        return !home.equals(whole);
    }

    /** The names in {@code bin}, without the scripts for Windows. */
    List<String> programs() throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("bin"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.endsWith(".cmd"))
                    .sorted()
                    .toList();
        }
    }

    /** Whether this is one of Quoin's programs that was trimmed away. */
    boolean lacks(String program) {
        return Files.isRegularFile(whole.resolve("bin").resolve(program))
                && !Files.exists(home.resolve("bin").resolve(program));
    }

    /** Returns a shell for one line, with {@code bin} first on its path, and none of the caller's settings for etcd. */
    ProcessBuilder shell(String line, Path directory) {
        // A busy machine must not fail a row. The v2 commands have no variables for their time limits.
        String patient = line.replace("API=2 etcdctl ", "API=2 etcdctl --timeout=100s --total-timeout=100s ");
        ProcessBuilder shell =
                new ProcessBuilder("bash", "-o", "pipefail", "-c", patient).directory(directory.toFile());
        Map<String, String> variables = shell.environment();
        variables.keySet().removeIf(name -> name.startsWith("ETCD") || name.startsWith("KUBE"));
        variables.put("PATH", home.resolve("bin") + ":" + Row.DIRECTORY.resolve("bin") + ":" + System.getenv("PATH"));
        variables.put("ETCDCTL_DIAL_TIMEOUT", "100s");
        variables.put("ETCDCTL_COMMAND_TIMEOUT", "100s");
        variables.put("DISTRIBUTION", home.toString());
        variables.put("WHOLE", whole.toString());
        variables.put("QUOIN_HEAP", "400m");
        // No training in the background, which would outlive the test.
        variables.put("QUOIN_SHARE_CLASSES", "use");
        return shell;
    }

    @Override
    public String toString() {
        return home.getFileName().toString();
    }
}
