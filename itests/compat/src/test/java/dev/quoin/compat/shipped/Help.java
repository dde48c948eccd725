package dev.quoin.compat.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the commands of a program in its own help. */
final class Help {
    /** A line of a list of commands, which is below the heading "Commands:" if the help has one. */
    private static final Pattern LISTED =
            Pattern.compile("(?m)^  ([a-z][a-z0-9-]*(?: [a-z][a-z0-9-]*)?)(?: [\\[A-Z]\\S*)? {2,}[A-Z]");

    /** A line of the usage of {@code etcd}, such as {@code etcd gateway start | grpc-proxy start [flags]}. */
    private static final Pattern USAGE = Pattern.compile("(?m)^  etcd ([a-z][a-z |-]*[a-z])");

    private Help() {}

    /** Returns each command line that does work of its own, such as {@code quoin archive list}. */
    static List<String> commands(Installation installation, String program) throws IOException {
        String help = help(installation, program);
        List<String> commands = new ArrayList<>();
        if (program.equals("etcd")) {
            USAGE.matcher(help)
                    .results()
                    .flatMap(usage -> Pattern.compile(" \\| ").splitAsStream(usage.group(1)))
                    .forEach(command -> commands.add("etcd " + command));
            commands.add(program);
            return commands;
        }
        if (program.equals("etcdctl")) {
            commands.addAll(commands(installation, "ETCDCTL_API=2 etcdctl"));
        }
        List<String> listed = LISTED.matcher(help.substring(Math.max(0, help.indexOf("Commands:"))))
                .results()
                .map(line -> program + " " + line.group(1))
                .toList();
        for (String command : listed) {
            // These two list all their commands at once.
            boolean isLeaf = program.endsWith("etcdctl") || program.equals("etcdhelper");
            commands.addAll(isLeaf ? List.of(command) : commands(installation, command));
        }
        if (listed.isEmpty()) {
            commands.add(program);
        }
        return commands;
    }

    private static String help(Installation installation, String command) throws IOException {
        // The help of "help" is that of its program.
        if (command.endsWith(" help")) {
            return "";
        }
        String help = Program.output(installation.shell(command + " --help", installation.home()));
        assertThat(help).as(command).isNotBlank().doesNotContainPattern(Terminal.STACK_TRACE);
        return help;
    }
}
