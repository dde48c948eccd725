package dev.quoin.benchmark;

import static java.util.stream.Collectors.joining;

import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** etcd's load tool, {@code tools/benchmark}, as the driver for members with mutual TLS. */
record LoadTool(String program) implements Driver {

    @Override
    public Figures send(List<ServerProcess> members, int clients, Writes writes, long count) throws IOException {
        Certificates files = Certificates.get();
        String output = Program.output(
                program,
                writes.inTransactions() ? "txn-put" : "put",
                members.stream().map(member -> member.server().endpoint()).collect(joining(",", "--endpoints=", "")),
                "--cacert=" + files.authority(),
                "--cert=" + files.certificate(),
                "--key=" + files.key(),
                "--conns=" + Math.min(clients, CHANNELS),
                "--clients=" + clients,
                "--key-space-size=" + writes.keys(),
                "--val-size=" + writes.valueBytes(),
                "--total=" + count,
                "--precise");
        if (output.contains("Error distribution")) {
            throw new IOException("requests failed: " + output);
        }
        return new Figures(
                figure(output, "Requests/sec:"), 0, figure(output, " 50% in") * 1e3, figure(output, " 99% in") * 1e3);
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
