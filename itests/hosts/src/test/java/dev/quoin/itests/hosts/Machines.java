package dev.quoin.itests.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * An operator's workstation, and the machines that it reaches. All are namespaces, which end together. It needs root.
 * {@code machines/network} has the workstation's functions.
 */
final class Machines implements AutoCloseable {
    private static final Path SCRIPTS = Path.of("src/test/resources/machines").toAbsolutePath();
    private static final Duration SCRIPT_MAX = Duration.ofMinutes(10);
    private static final String END = "= = = end of the script\n";

    private final Path home;
    private final Program shell;

    private Machines(Path home, Program shell) {
        this.home = home;
        this.shell = shell;
    }

    /** Opens the workstation's shell in a directory. Each machine gets the release's files that are there. */
    static Machines open(Path home) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                        "unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "bash", "-e")
                .directory(home.toFile());
        String java = System.getProperty("java.home");
        command.environment().clear();
        command.environment()
                .putAll(Map.of(
                        "PATH",
                        "/usr/sbin:/usr/bin",
                        "HOME",
                        home.toString(),
                        "TMPDIR",
                        home.toString(),
                        "JAVA_HOME",
                        java,
                        "QUOIN_SHARE_CLASSES",
                        "use",
                        "ETCDCTL_COMMAND_TIMEOUT",
                        "60s",
                        "ETCDCTL_DIAL_TIMEOUT",
                        "60s"));
        Machines machines = new Machines(home, Program.start(command, home.resolve("workstation.log")));
        machines.run(". '" + SCRIPTS.resolve("network") + "' quoin[-_]*");
        return machines;
    }

    /** Runs a script in the workstation's one shell, and returns what it printed. Fails where a command fails. */
    String run(String script) throws IOException {
        int start = shell.log().length();
        Path file = Files.writeString(home.resolve("script"), script);
        OutputStream input = shell.process().getOutputStream();
        input.write((". '" + file + "' </dev/null; printf '" + END + "'\n").getBytes(UTF_8));
        input.flush();
        Await.until(
                SCRIPT_MAX,
                () -> script + "\n" + shell.tail(),
                () -> !shell.isAlive() || shell.log().indexOf(END, start) >= 0);
        String printed = shell.log().substring(start);
        if (!printed.contains(END)) {
            throw new AssertionError("failed: " + script + "\n" + printed);
        }
        return printed.substring(0, printed.indexOf(END));
    }

    /** Runs a script as root on a machine, and returns what it printed. */
    String on(String machine, String script) throws IOException {
        return run("on " + machine + " '" + script.replace("'", "'\\''") + "'");
    }

    @Override
    public void close() {
        shell.close();
    }
}
