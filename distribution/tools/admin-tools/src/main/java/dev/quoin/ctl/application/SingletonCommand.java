package dev.quoin.ctl.application;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.shell.commands.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quoin singleton}. The bundle {@code singleton} documents the keys. */
@Command(
        name = "singleton",
        description = "Shows the singleton groups of the cluster at --endpoints. Each group elects one OSGi"
                + " framework as its leader.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class SingletonCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** @param framework {@code PID@HOST}; empty for a candidate that gives no name */
    record Candidate(boolean leader, String framework, String uuid, long token, String key) {}

    @Command(
            name = "list",
            description = "Lists each group's leader, and its candidates in the order in which they would lead.",
            mixinStandardHelpOptions = true)
    void list(
            @Option(
                            names = "--prefix",
                            defaultValue = "/quoin/singleton/",
                            paramLabel = "PREFIX",
                            description =
                                    "Key prefix of the groups; must match the frameworks' 'prefix' setting (default:"
                                            + " ${DEFAULT-VALUE}).")
                    String prefix,
            @Mixin ClusterOptions cluster)
            throws IOException, CommandException {
        Map<String, List<Candidate>> groups;
        try (Client client = cluster.connect()) {
            groups = groups(prefix, Listings.read(client, Keys.rangeOfPrefix(Keys.of(prefix))));
        }
        TextTable table = new TextTable("GROUP", "ROLE", "FRAMEWORK", "UUID", "TOKEN");
        groups.forEach((group, candidates) -> candidates.forEach(candidate -> table.row(
                Commands.printable(group),
                candidate.leader() ? "leader" : "candidate",
                candidate.framework().isEmpty() ? "-" : Commands.printable(candidate.framework()),
                Commands.printable(candidate.uuid()),
                Long.toString(candidate.token()))));
        Listings.print(
                spec,
                groups.isEmpty() ? "No group has a candidate under " + prefix + "\n" : table.toString(),
                Map.of("groups", groups));
    }

    private static Map<String, List<Candidate>> groups(String prefix, List<KeyValue> entries) {
        Map<String, String> names = new HashMap<>();
        entries.forEach(entry ->
                names.put(entry.getKey().toStringUtf8(), entry.getValue().toStringUtf8()));
        Map<String, List<Candidate>> groups = new TreeMap<>();
        for (KeyValue entry : entries.stream()
                .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
                .toList()) {
            String key = entry.getKey().toStringUtf8();
            int slash = key.indexOf('/', prefix.length());
            if (slash > prefix.length()) {
                List<Candidate> group =
                        groups.computeIfAbsent(key.substring(prefix.length(), slash), absent -> new ArrayList<>());
                group.add(new Candidate(
                        group.isEmpty(),
                        names.getOrDefault(prefix + "@" + Long.toHexString(entry.getLease()), ""),
                        entry.getValue().toStringUtf8(),
                        entry.getCreateRevision(),
                        key));
            }
        }
        return groups;
    }
}
