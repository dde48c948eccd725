package dev.quoin.etcdctl.v3;

import dev.quoin.etcdctl.cli.Arguments;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.CommandTable;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.gocompat.flags.CommandTree;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code txn}: comparisons, the requests for success and those for failure, each block ended by an empty line. */
final class TxnCommand {
    /** In a comparison, a string may also stand in backquotes, without escapes. */
    private static final String STRING = "(" + GoText.QUOTED + "|`[^`]*`)";

    private static final Pattern COMPARISON =
            Pattern.compile("(\\w+)\\(\\s*" + STRING + "\\)\\s+(=|>|<|!=)\\s+" + STRING);

    private static final CommandTable<Session> REQUESTS = new CommandTable<>(
            CommandTable.Grammar.V3, List.of(), List.of(KvCommands.GET, KvCommands.PUT, KvCommands.DEL));

    private TxnCommand() {}

    static Command<Session> command() {
        return new Command<>(
                "txn",
                "",
                "Run a transaction that is read from standard input.",
                TxnCommand::run,
                Option.flag(
                        "interactive,i", "Prompt for the comparisons, the success requests and the failure requests."));
    }

    private static void run(Session session) {
        // First, because it may ask for a password.
        session.client();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        block(session, "compares:", line -> txn.addCompare(compare(line)));
        block(session, "success requests (get, put, del):", line -> txn.addSuccess(request(line)));
        block(session, "failure requests (get, put, del):", line -> txn.addFailure(request(line)));
        session.kvOutput.print(session.callLongRunning(KVGrpc.getTxnMethod(), txn.build()), false);
    }

    private static void block(Session session, String prompt, Consumer<String> lines) {
        if (session.arguments.on("interactive")) {
            session.println(prompt);
        }
        while (true) {
            String line = session.terminal.readLine();
            if (line == null) {
                throw Exit.error(Exit.INVALID_INPUT, "EOF").withHint("end each of the three blocks with an empty line");
            }
            if (line.isBlank()) {
                return;
            }
            lines.accept(line.strip());
        }
    }

    /** Parses a line of the first block; throws {@link Exit} if it is malformed. */
    static Compare compare(String line) {
        Matcher parts = COMPARISON.matcher(line);
        if (!parts.lookingAt()) {
            throw Exit.error(Exit.INVALID_INPUT, "malformed comparison: " + line)
                    .withHint("write it as in: value(\"key\") = \"text\"");
        }
        String value = unquote(parts.group(4));
        Compare.Builder compare = Compare.newBuilder()
                .setKey(Utf8.bytes(unquote(parts.group(2))))
                .setResultValue(List.of("=", ">", "<", "!=").indexOf(parts.group(3)));
        return (switch (parts.group(1)) {
                    case "ver", "version" ->
                        compare.setTarget(Compare.CompareTarget.VERSION).setVersion(number(value, 10));
                    case "c", "create" ->
                        compare.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(number(value, 10));
                    case "m", "mod" ->
                        compare.setTarget(Compare.CompareTarget.MOD).setModRevision(number(value, 10));
                    case "val", "value" ->
                        compare.setTarget(Compare.CompareTarget.VALUE).setValue(Utf8.bytes(value));
                    case "lease" ->
                        compare.setTarget(Compare.CompareTarget.LEASE).setLease(number(value, 16));
                    default ->
                        throw Exit.error(
                                Exit.INVALID_INPUT,
                                "malformed comparison: " + line + " (unknown target " + parts.group(1) + ")");
                })
                .build();
    }

    private static String unquote(String string) {
        return string.startsWith("`") ? string.substring(1, string.length() - 1) : GoText.unquote(string);
    }

    private static long number(String text, int radix) {
        return KvCommands.number(text, radix, Exit.INVALID_INPUT, "number in a comparison");
    }

    /** Parses a line of the other blocks; throws {@link Exit} if it is malformed. */
    static RequestOp request(String line) {
        List<String> words = GoText.words(line);
        CommandTree.Found found = REQUESTS.tree().find(words);
        Command<Session> command = REQUESTS.find(found.name());
        if (command == null || words.size() < 2) {
            throw Exit.error(Exit.INVALID_INPUT, "invalid txn request: " + line);
        }
        Arguments arguments;
        try {
            arguments = Arguments.parse(command.options(), found.rest());
        } catch (Exit e) {
            throw Exit.error(Exit.INVALID_INPUT, "invalid txn request: " + line).withHint(e.reason());
        }
        if (!command.takes(arguments.count())) {
            throw Exit.badArguments("wrong number of arguments: " + line);
        }
        RequestOp.Builder op = RequestOp.newBuilder();
        return (switch (command.name()) {
                    case "get" -> op.setRequestRange(KvCommands.range(arguments));
                    case "put" -> op.setRequestPut(KvCommands.put(arguments, () -> ""));
                    default -> op.setRequestDeleteRange(KvCommands.delete(arguments));
                })
                .build();
    }
}
