package dev.quoin.benchmark;

import static java.util.stream.Collectors.joining;

import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** etcd's load tool, {@code tools/benchmark}. As a {@link Driver}, it serves members with mutual TLS. */
record LoadTool(String program) implements Driver {

    @Override
    public Figures send(List<ServerProcess> members, int clients, Writes writes, long count) throws IOException {
        Certificates files = Certificates.get();
        String output = run(List.of(
                writes.inTransactions() ? "txn-put" : "put",
                members.stream().map(member -> member.server().endpoint()).collect(joining(",", "--endpoints=", "")),
                "--cacert=" + files.authority(),
                "--cert=" + files.certificate(),
                "--key=" + files.key(),
                "--conns=" + Math.min(clients, CHANNELS),
                "--clients=" + clients,
                "--key-space-size=" + writes.keys(),
                "--val-size=" + writes.valueBytes(),
                "--total=" + count));
        return new Figures(
                figure(output, "Requests/sec:"), 0, figure(output, " 50% in") * 1e3, figure(output, " 99% in") * 1e3);
    }

    /**
     * Sends a load to one server without TLS.
     *
     * @param summary the heading of the summary that counts, where the tool prints several
     * @param operations how many operations that summary is about
     */
    Figures send(ServerProcess server, String arguments, String summary, long operations) throws IOException {
        List<String> words = new ArrayList<>(List.of(arguments.split(" ", -1)));
        words.add("--endpoints=127.0.0.1:" + server.port());
        double cpuBefore = server.cpuSeconds();
        String output = run(words);
        double perSecond = figure(output.substring(output.indexOf(summary)), "Requests/sec:");
        return Figures.of(operations, operations / perSecond, server.settledCpuSeconds() - cpuBefore);
    }

    private String run(List<String> arguments) throws IOException {
        ProcessBuilder command = new ProcessBuilder(program, "--precise");
        command.command().addAll(arguments);
        String output = Program.output(command);
        if (output.contains("Error distribution")) {
            throw new IOException("requests failed: " + output);
        }
        return output;
    }

    /** The tool leaves out a percentile for which it has too few requests. */
    private static double figure(String output, String label) throws IOException {
        if (!output.contains("Summary:")) {
            throw new IOException("no summary in " + output);
        }
        Matcher found = Pattern.compile(label + "\\s+([0-9.e+-]*[0-9])").matcher(output);
        return found.find() ? Double.parseDouble(found.group(1)) : Double.NaN;
    }
}
