package dev.quoin.etcdctl.v3;

import dev.quoin.etcdctl.cli.Arguments;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** {@code get}, {@code put}, {@code del} and {@code compaction}. Transactions use the same options. */
final class KvCommands {
    static final Option PREFIX = Option.flag("prefix", "Select all keys that begin with KEY.");
    static final Option FROM_KEY =
            Option.flag("from-key", "Select all keys greater than or equal to KEY, in byte order.");
    static final Option PREV_KV = Option.flag("prev-kv", "Also print the previous keys and values.");
    static final Option CONSISTENCY = Option.value(
            "consistency", "l", "Read consistency: l for linearizable, or s for serializable, which may be stale.");

    static final Command<Session> GET = new Command<>(
            "get",
            "KEY [RANGE_END...]",
            "Read a key or a range of keys.",
            KvCommands::get,
            PREFIX,
            FROM_KEY,
            CONSISTENCY,
            Option.value("order", "", "Sort order of the results: ASCEND or DESCEND."),
            Option.value("sort-by", "", "Field to sort the results by: CREATE, KEY, MODIFY, VALUE or VERSION."),
            Option.value("limit", "0", "Maximum number of keys to return; 0 means no limit."),
            Option.value("rev", "0", "Read the keys as they were at this revision; 0 means the latest."),
            Option.flag("keys-only", "Leave out the values."),
            Option.flag("count-only", "Only count the keys; needs --write-out=fields."),
            Option.flag("print-value-only", "Leave out the keys; needs --write-out=simple."),
            Option.value("min-create-rev", "0", "Return only keys created at or after this revision."),
            Option.value(
                    "max-create-rev", "0", "Return only keys created at or before this revision; 0 means no limit."),
            Option.value("min-mod-rev", "0", "Return only keys last modified at or after this revision."),
            Option.value(
                    "max-mod-rev", "0", "Return only keys last modified at or before this revision; 0 means no limit."),
            Option.flag("stream", "Receive the result in chunks, using the RangeStream RPC."));
    static final Command<Session> PUT = new Command<>(
            "put",
            "KEY [VALUE...]",
            "Write a key; without VALUE, standard input is the value.",
            session -> session.kvOutput.print(
                    session.call(KVGrpc.getPutMethod(), put(session.arguments, session.terminal::readAll)), false),
            Option.value("lease", "0", "Hexadecimal ID of the lease to attach the key to; 0 means no lease."),
            PREV_KV,
            Option.flag("ignore-value", "Keep the current value."),
            Option.flag("ignore-lease", "Keep the current lease."));
    static final Command<Session> DEL = new Command<>(
            "del",
            "KEY [RANGE_END]",
            "Delete a key or a range of keys.",
            KvCommands::del,
            PREFIX,
            FROM_KEY,
            PREV_KV,
            Option.flag("range", "Confirm that the two arguments are a range."));

    private KvCommands() {}

    static List<Command<Session>> all() {
        return List.of(
                GET,
                PUT,
                DEL,
                new Command<>(
                        "compaction",
                        "REVISION",
                        "Discard the history before a revision.",
                        KvCommands::compact,
                        Option.flag("physical", "Wait until the old revisions are removed.")));
    }

    private static void get(Session session) {
        RangeRequest request = range(session.arguments);
        boolean valueOnly = session.arguments.on("print-value-only");
        if (request.getCountOnly() && !session.printer.is("fields")) {
            throw Exit.badArguments("--count-only is only for `--write-out=fields`");
        }
        if (valueOnly && !session.printer.is("simple")) {
            throw Exit.badArguments("print-value-only is only for `--write-out=simple`");
        }
        if (!session.arguments.on("stream")) {
            session.kvOutput.print(session.call(KVGrpc.getRangeMethod(), request), valueOnly);
            return;
        }
        RangeResponse.Builder whole = RangeResponse.newBuilder();
        try {
            ClientCalls.blockingServerStreamingCall(
                            session.client().channel(), KVGrpc.getRangeStreamMethod(), session.deadline(), request)
                    .forEachRemaining(piece -> whole.mergeFrom(piece.getRangeResponse()));
        } catch (StatusRuntimeException e) {
            throw session.failure(e);
        }
        session.kvOutput.print(whole.build(), valueOnly);
    }

    private static void del(Session session) {
        DeleteRangeRequest request = delete(session.arguments);
        if (session.level >= 6 && session.arguments.count() > 1 && !session.arguments.on("range")) {
            session.terminal.warn("Warning: deleting the whole range between the two keys in 2 seconds. Press Ctrl-C to"
                    + " cancel; --range skips this pause.");
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(2));
        }
        session.kvOutput.print(session.call(KVGrpc.getDeleteRangeMethod(), request), false);
    }

    private static void compact(Session session) {
        long revision = number(session.arguments.get(0), 10, Exit.ERROR, "revision");
        session.call(
                KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(session.arguments.on("physical"))
                        .build());
        session.println("compacted revision " + revision);
    }

    static RangeRequest range(Arguments arguments) {
        if (arguments.on("keys-only") && arguments.on("count-only")) {
            throw Exit.badArguments("`--keys-only` and `--count-only` cannot be set at the same time, choose one");
        }
        for (String kind : List.of("create", "mod")) {
            long max = arguments.number("max-" + kind + "-rev");
            if (max > 0 && arguments.number("min-" + kind + "-rev") > max) {
                throw Exit.error(Exit.BAD_FEATURE, "--min-" + kind + "-rev is above --max-" + kind + "-rev");
            }
        }
        int order = choice(arguments, "order", "", "ASCEND", "DESCEND");
        int target = Math.max(0, choice(arguments, "sort-by", "", "KEY", "VERSION", "CREATE", "MODIFY", "VALUE") - 1);
        KeyRange keys = KeyRange.of(arguments, arguments.positional());
        return RangeRequest.newBuilder()
                .setKey(keys.key())
                .setRangeEnd(keys.end())
                .setSerializable(serializable(arguments))
                .setLimit(arguments.number("limit"))
                .setRevision(Math.max(0, arguments.number("rev")))
                // Keys ascend anyway, and asking for it would make the server read past the limit.
                .setSortOrderValue(order == 1 && target == 0 ? 0 : order)
                .setSortTargetValue(target)
                .setKeysOnly(arguments.on("keys-only"))
                .setCountOnly(arguments.on("count-only"))
                .setMinCreateRevision(arguments.number("min-create-rev"))
                .setMaxCreateRevision(arguments.number("max-create-rev"))
                .setMinModRevision(arguments.number("min-mod-rev"))
                .setMaxModRevision(arguments.number("max-mod-rev"))
                .build();
    }

    static boolean serializable(Arguments arguments) {
        if (!arguments.text("consistency").matches("[ls]")) {
            throw Exit.error(
                    Exit.BAD_FEATURE, "unknown consistency flag " + GoText.quote(arguments.text("consistency")));
        }
        return arguments.text("consistency").equals("s");
    }

    private static int choice(Arguments arguments, String option, String... choices) {
        int index = List.of(choices).indexOf(arguments.text(option).toUpperCase(Locale.ROOT));
        if (index < 0) {
            throw Exit.error(Exit.BAD_FEATURE, "bad --" + option + " " + arguments.text(option));
        }
        return index;
    }

    static PutRequest put(Arguments arguments, Supplier<String> input) {
        boolean keepsValue = arguments.on("ignore-value");
        if (keepsValue && arguments.count() > 1) {
            throw Exit.badArguments("put command needs only 1 argument when 'ignore-value' is set");
        }
        String value = keepsValue ? "" : arguments.count() > 1 ? arguments.get(1) : input.get();
        if (value.isEmpty() && !keepsValue && arguments.count() == 1) {
            throw Exit.badArguments("put command needs 1 argument and input from stdin or 2 arguments");
        }
        return PutRequest.newBuilder()
                .setKey(Utf8.bytes(arguments.get(0)))
                .setValue(Utf8.bytes(value))
                .setLease(number(arguments.text("lease"), 16, Exit.BAD_ARGUMENTS, "lease ID"))
                .setPrevKv(arguments.on("prev-kv"))
                .setIgnoreValue(keepsValue)
                .setIgnoreLease(arguments.on("ignore-lease"))
                .build();
    }

    static DeleteRangeRequest delete(Arguments arguments) {
        KeyRange keys = KeyRange.of(arguments, arguments.positional());
        return DeleteRangeRequest.newBuilder()
                .setKey(keys.key())
                .setRangeEnd(keys.end())
                .setPrevKv(arguments.on("prev-kv"))
                .build();
    }

    static long number(String text, int radix, int code, String what) {
        try {
            return Long.parseLong(text, radix);
        } catch (NumberFormatException e) {
            throw Exit.error(
                    code, "bad " + what + " " + GoText.quote(text) + (radix == 16 ? ", expecting ID in Hex" : ""));
        }
    }
}
