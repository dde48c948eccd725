package dev.quoin.etcdctl.v3;

import dev.quoin.client.Keys;
import dev.quoin.etcdctl.cli.Arguments;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.CommandTable;
import dev.quoin.etcdctl.cli.Completion;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import java.util.ArrayList;
import java.util.List;

/** The table of the v3 commands. */
public final class V3Commands {
    private static final List<String> V2_NAMES = List.of(
            "set",
            "mk",
            "rm",
            "update",
            "setdir",
            "mkdir",
            "rmdir",
            "updatedir",
            "ls",
            "exec-watch",
            "backup",
            "cluster-health");

    private V3Commands() {}

    public static void run(List<String> line, Terminal terminal) {
        List<Command<Session>> commands = new ArrayList<>();
        commands.addAll(KvCommands.all());
        commands.add(TxnCommand.command());
        commands.add(WatchCommand.command());
        commands.addAll(LeaseCommands.all());
        commands.addAll(MemberCommands.all());
        commands.addAll(EndpointCommands.all());
        commands.addAll(MaintenanceCommands.all());
        commands.addAll(SnapshotCommands.all());
        commands.add(Mirror.command());
        commands.addAll(ConcurrencyCommands.all());
        commands.addAll(UserCommands.all());
        commands.addAll(RoleCommands.all());
        commands.addAll(CheckCommands.all());
        commands.add(new Command<>("version", "[...]", "Print the version.", session -> {
            terminal.println("etcdctl version: " + terminal.version());
            terminal.println("API version: 3." + terminal.level());
        }));
        commands.add(new Command<>(
                "completion",
                "SHELL",
                "Print the completion script for bash, zsh, fish or powershell.",
                session -> terminal.println(Completion.script(session.arguments.get(0)))));
        run(new CommandTable<>(CommandTable.Grammar.V3, Session.OPTIONS, commands), line, terminal);
    }

    private static void run(CommandTable<Session> table, List<String> line, Terminal terminal) {
        if (line.indexOf(Completion.COMMAND) == 0) {
            Completion.candidates(table, line.subList(1, line.size()), (typed, prefix) -> keys(typed, prefix, terminal))
                    .forEach(terminal::println);
            return;
        }
        CommandTable.Match<Session> match = table.match(
                line.equals(List.of("options")) ? List.of() : line,
                terminal,
                name -> Exit.error(
                                Exit.ERROR,
                                "unknown command " + GoText.quote(name) + " for \"etcdctl\"; see etcdctl --help")
                        .withHint(V2_NAMES.contains(name) ? "that is a command of the v2 API; set ETCDCTL_API=2" : ""));
        if (match == null) {
            return;
        }
        Command<Session> command = match.command();
        if (!command.takes(match.arguments().count())) {
            throw Exit.badArguments(
                    "wrong number of arguments; usage: etcdctl " + command.name() + " " + command.synopsis());
        }
        try (Session session = new Session(match.arguments(), terminal)) {
            command.action().accept(session);
        }
    }

    /** The next path segments behind a prefix, one request for each, so that a large directory hides no other. */
    private static List<String> keys(Arguments typed, String prefix, Terminal terminal) {
        List<String> found = new ArrayList<>();
        try (Session session = new Session(typed, terminal)) {
            if (session.connection.wouldPrompt()) {
                return found;
            }
            RangeRequest.Builder request = Keys.rangeOfPrefix(Utf8.bytes(prefix))
                    .setKeysOnly(true)
                    .setSerializable(true)
                    .setLimit(1);
            while (found.size() < 100) {
                RangeResponse response = session.call(KVGrpc.getRangeMethod(), request.build());
                if (response.getKvsCount() == 0) {
                    break;
                }
                String key = Utf8.text(response.getKvs(0).getKey());
                int slash = key.indexOf('/', Math.max(1, prefix.length()));
                String segment = slash < 0 ? key : key.substring(0, slash + 1);
                found.add(segment);
                request.setKey(slash < 0 ? Utf8.bytes(key + "\0") : Keys.prefixEnd(Utf8.bytes(segment)));
            }
        }
        found.removeIf(key -> key.chars().anyMatch(Character::isISOControl));
        return found;
    }
}
