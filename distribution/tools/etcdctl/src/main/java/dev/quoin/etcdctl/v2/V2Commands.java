package dev.quoin.etcdctl.v2;

import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.CommandTable;
import dev.quoin.etcdctl.cli.Completion;
import dev.quoin.etcdctl.cli.Etcdutl;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.cli.Terminal;
import java.util.ArrayList;
import java.util.List;

/** The table of the v2 commands. */
public final class V2Commands {
    private static final List<String> V3_NAMES =
            List.of("put", "del", "txn", "lease", "endpoint", "snapshot", "defrag", "alarm", "version");

    private V2Commands() {}

    public static void run(List<String> line, Terminal terminal) {
        List<Option> backup = List.of(
                Option.value("data-dir", "", "The member's data directory."),
                Option.value("wal-dir", "", "The member's WAL directory, if it is outside the data directory."),
                Option.value("backup-dir", "", "The directory to write the backup to."),
                Option.value("backup-wal-dir", "", "A separate directory to write the backup's WAL to."),
                Option.flag("with-v3", "Include the v3 keys."));
        List<Command<V2Client>> commands = new ArrayList<>(KeyCommands.all());
        commands.addAll(ClusterCommands.all());
        commands.addAll(AccessCommands.all());
        commands.add(new Command<>(
                "backup",
                "",
                "Copy a data directory for a new cluster.",
                client -> Etcdutl.run(terminal, List.of("backup", "--with-v3=false"), client.arguments, backup),
                backup));
        commands.add(new Command<>(
                "completion",
                "SHELL",
                "Print the completion script for bash, zsh, fish or powershell.",
                client -> terminal.println(Completion.script(client.arguments.get(0)))));
        CommandTable<V2Client> table = new CommandTable<>(CommandTable.Grammar.V2, V2Client.OPTIONS, commands);
        if (line.indexOf(Completion.COMMAND) == 0) {
            Completion.candidates(
                            table,
                            line.subList(1, line.size()),
                            (typed, prefix) -> KeyCommands.siblings(new V2Client(typed, terminal), prefix))
                    .forEach(terminal::println);
            return;
        }
        CommandTable.Match<V2Client> match = table.match(
                line,
                terminal,
                name -> Exit.plain(3, "No help topic for '" + name + "'")
                        .withHint(V3_NAMES.contains(name) ? "that is a command of the v3 API; set ETCDCTL_API=3" : ""));
        if (match == null) {
            return;
        }
        Command<V2Client> command = match.command();
        if (!command.takes(match.arguments().count())) {
            throw Exit.error(
                    Exit.ERROR,
                    " wrong number of arguments; usage: etcdctl " + command.name() + " " + command.synopsis());
        }
        command.action().accept(new V2Client(match.arguments(), terminal));
    }
}
