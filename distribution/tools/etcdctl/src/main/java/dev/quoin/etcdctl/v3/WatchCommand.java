package dev.quoin.etcdctl.v3;

import dev.quoin.client.Watch;
import dev.quoin.etcdctl.cli.Arguments;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** {@code watch}: prints events, and runs a program for each. */
final class WatchCommand {
    private static final List<Option> OPTIONS = List.of(
            Option.flag("interactive,i", "Read the commands watch and progress from standard input."),
            KvCommands.PREFIX,
            Option.value("rev", "0", "Revision to start watching at; 0 reports only future changes."),
            KvCommands.PREV_KV,
            Option.flag("progress-notify", "Ask for periodic progress notifications."));

    private final Session session;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();

    private WatchCommand(Session session) {
        this.session = session;
    }

    static Command<Session> command() {
        return new Command<>(
                "watch",
                "[KEY] [RANGE_END] [--] [PROGRAM...]",
                "Print changes to keys as they happen, and optionally run a program for each change.",
                session -> new WatchCommand(session).run(),
                OPTIONS);
    }

    private void run() {
        if (session.terminal.variable("ETCDCTL_WATCH_KEY").isEmpty()
                && !session.terminal.variable("ETCDCTL_WATCH_RANGE_END").isEmpty()) {
            throw Exit.badArguments("ETCDCTL_WATCH_KEY is empty but ETCDCTL_WATCH_RANGE_END is set");
        }
        if (!session.arguments.on("interactive")) {
            session.await(start(session.arguments));
            throw Exit.error(Exit.INTERRUPTED, "watch is canceled by the server");
        }
        // A failing program ends the command also while it waits for input.
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Thread reader = new Thread(() -> {
            try {
                for (String line = session.terminal.readLine(); line != null; line = session.terminal.readLine()) {
                    interpret(line, ended);
                }
                throw Exit.error(Exit.INVALID_INPUT, "error reading watch request line: EOF");
            } catch (RuntimeException e) {
                ended.completeExceptionally(e);
            }
        });
        reader.setDaemon(true);
        reader.start();
        session.await(ended);
    }

    private void interpret(String line, CompletableFuture<Boolean> ended) {
        List<String> words = GoText.words(line);
        if (words.equals(List.of("progress"))) {
            // One notification for all, as from a shared stream.
            watches.stream().filter(watch -> !watch.done().isDone()).findFirst().ifPresent(watch -> {
                session.await(watch.created());
                watch.requestProgress();
            });
        } else if (words.indexOf("watch") == 0
                && (words.size() > 1
                        || !session.terminal.variable("ETCDCTL_WATCH_KEY").isEmpty())) {
            CompletableFuture<Boolean> unused = start(Arguments.parse(OPTIONS, words.subList(1, words.size())))
                    .exceptionally(ended::completeExceptionally);
        } else {
            session.terminal.warn("Invalid command: " + line + " (watch KEY and progress are supported)");
        }
    }

    /** Completes normally when the server cancels the watch. */
    private CompletableFuture<Boolean> start(Arguments arguments) {
        int separator = arguments.separator() < 0 ? arguments.count() : arguments.separator();
        List<String> keys = new ArrayList<>(arguments.positional().subList(0, separator));
        List<String> program = arguments.positional().subList(separator, arguments.count());
        if (arguments.separator() >= 0 && program.isEmpty()) {
            throw Exit.badArguments("bad number of arguments (found separator --, but no commands)");
        }
        if (!session.terminal.variable("ETCDCTL_WATCH_KEY").isEmpty()) {
            if (!keys.isEmpty()) {
                throw Exit.badArguments("bad number of arguments (found conflicting environment key)");
            }
            Stream.of("ETCDCTL_WATCH_KEY", "ETCDCTL_WATCH_RANGE_END")
                    .map(session.terminal::variable)
                    .filter(value -> !value.isEmpty())
                    .forEach(keys::add);
        }
        if (keys.isEmpty()) {
            throw Exit.badArguments("bad number of arguments");
        }
        KeyRange range = KeyRange.of(arguments, keys.size() > 2 ? keys.subList(0, 1) : keys);
        CompletableFuture<Boolean> canceled = new CompletableFuture<>();
        Watch watch = session.streamingClient()
                .watch(
                        WatchCreateRequest.newBuilder()
                                .setKey(range.key())
                                .setRangeEnd(range.end())
                                .setStartRevision(arguments.number("rev"))
                                .setPrevKv(arguments.on("prev-kv"))
                                .setProgressNotify(arguments.on("progress-notify"))
                                .build(),
                        response -> {
                            if (print(response, program)) {
                                canceled.complete(true);
                            }
                        });
        watches.add(watch);
        session.warnIfUnreachable(watch.created());
        return watch.done().handle((nothing, failure) -> {
            if (failure != null && !canceled.isDone()) {
                Exit exit = session.failure(failure);
                boolean byServer = failure.getCause() instanceof StatusRuntimeException && exit.code() == Exit.ERROR;
                throw byServer ? exit.reworded(Exit.INTERRUPTED, exit.reason()) : exit;
            }
            return true;
        });
    }

    /** Whether the response ends the watch. */
    private boolean print(WatchResponse response, List<String> program) {
        boolean canceled = response.getCanceled() || response.getCompactRevision() != 0;
        if (canceled) {
            String reason = response.getCompactRevision() != 0
                    ? "etcdserver: mvcc: required revision has been compacted"
                    : response.getCancelReason();
            session.terminal.warn("watch was canceled (" + reason + ")");
        } else if (response.getCreated()) {
            return false;
        } else if (response.getEventsCount() == 0) {
            session.println("progress notify: " + response.getHeader().getRevision());
        }
        session.kvOutput.watch(response);
        for (Event event : program.isEmpty() ? List.<Event>of() : response.getEventsList()) {
            int code = session.terminal.execute(
                    program,
                    Map.of(
                            "ETCD_WATCH_REVISION",
                                    Long.toString(response.getHeader().getRevision()),
                            "ETCD_WATCH_EVENT_TYPE",
                                    GoText.quote(event.getType().name()),
                            "ETCD_WATCH_KEY",
                                    GoText.quote(Utf8.text(event.getKv().getKey())),
                            "ETCD_WATCH_VALUE",
                                    GoText.quote(Utf8.text(event.getKv().getValue()))));
            if (code != 0) {
                throw Exit.plain(Exit.ERROR, "command " + program + " error (exit status " + code + ")");
            }
        }
        return canceled;
    }
}
