package dev.quoin.itests.operations.torture;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.itests.support.Etcdctl;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** A long-running command of the real {@code etcdctl}, as root on one member. */
final class GoProcess implements AutoCloseable {
    private static final Pattern NOT_COMMITTED =
            Pattern.compile("request timed out|leader changed|raft proposal dropped");

    private static final AtomicLong TIME_OUTS = new AtomicLong();

    private final Process process;
    private final BufferedReader output;

    GoProcess(Node node, String... command) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "--endpoints=" + node.url(),
                "--user=root:" + Session.PASSWORD,
                "--dial-timeout=60s",
                "--command-timeout=60s"));
        arguments.addAll(List.of(command));
        process = Etcdctl.process(arguments.toArray(String[]::new)).start();
        output = process.inputReader(UTF_8);
    }

    /** Passes on each line until the process ends; returns the last line that the reader did not recognize. */
    String read(Predicate<String> reader) throws IOException {
        String other = "";
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            // The last line of a canceled watch, or of a stack trace, is less telling than what came before.
            if (!reader.test(line)
                    && !line.contains("watch is canceled by the server")
                    && !other.startsWith("panic:")) {
                other = line;
            }
        }
        return other;
    }

    /** Whether it ended because a proposal, such as its login, was slow or lost in an election. It does so with etcd too. */
    static boolean timedOut(String reason) {
        boolean timedOut = NOT_COMMITTED.matcher(reason).find();
        if (timedOut) {
            TIME_OUTS.incrementAndGet();
        }
        return timedOut;
    }

    /** How many processes have ended so. */
    static long timeOuts() {
        return TIME_OUTS.get();
    }

    /** Sends SIGTERM, and leaves the output open. */
    void terminate() {
        process.toHandle().destroy();
    }

    @Override
    public void close() {
        process.toHandle().destroyForcibly();
    }
}
