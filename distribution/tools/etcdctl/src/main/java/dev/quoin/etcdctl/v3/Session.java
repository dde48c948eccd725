package dev.quoin.etcdctl.v3;

import dev.quoin.client.Client;
import dev.quoin.etcdctl.cli.Arguments;
import dev.quoin.etcdctl.cli.ConnectionOptions;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.etcdctl.output.KvOutput;
import dev.quoin.etcdctl.output.Printer;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one v3 command works with: its arguments, its printer, and clients made from the global options. */
final class Session implements AutoCloseable {
    static final List<Option> OPTIONS = Stream.concat(
                    Stream.of(
                            Option.value(
                                    "write-out,w", "simple", "Output format: simple, json, table, fields or protobuf."),
                            Option.flag("hex", "Print keys and values in hexadecimal."),
                            Option.flag("debug", "Print the settings in effect and each call on standard error.")),
                    ConnectionOptions.ALL.stream())
            .toList();

    private static final long RETRY_NANOS = 250_000_000;

    final Arguments arguments;
    final Terminal terminal;
    final ConnectionOptions connection;
    final Printer printer;
    final KvOutput kvOutput;
    final int level;

    private final List<Client> opened = new ArrayList<>();
    private @Nullable List<String> endpoints;
    private @Nullable Client client;

    Session(Arguments arguments, Terminal terminal) {
        this.arguments = arguments;
        this.terminal = terminal;
        this.connection = new ConnectionOptions(arguments, terminal);
        OPTIONS.forEach(option -> connection.takeVariable(option.name()));
        this.printer = new Printer(terminal, arguments.text("write-out"), arguments.on("hex"));
        this.kvOutput = new KvOutput(printer, terminal);
        this.level = terminal.level();
    }

    synchronized List<String> endpoints() {
        if (endpoints == null) {
            endpoints = connection.endpoints();
        }
        return endpoints;
    }

    /** The endpoints, or with {@code --cluster} the client URLs of all members. */
    List<String> clusterEndpoints() {
        connection.takeVariable("cluster");
        if (!arguments.on("cluster")) {
            return endpoints();
        }
        return call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()).getMembersList().stream()
                .flatMap(member -> member.getClientURLsList().stream())
                .toList();
    }

    synchronized Client client() {
        if (client == null) {
            client = connect(endpoints(), "");
        }
        return client;
    }

    /** The client of a command that runs until it is killed, and has nothing to clean up. */
    Client streamingClient() {
        Client connected = client();
        terminal.dieOnSignals();
        return connected;
    }

    /** @param prefix of the TLS and user options to go by: empty, or {@code dest-} */
    synchronized Client connect(List<String> urls, String prefix) {
        String shadowed = connection.shadowedVariable();
        if (shadowed != null && level >= 4) {
            throw Exit.error(
                    Exit.ERROR,
                    "conflicting environment variable " + GoText.quote(shadowed)
                            + " is shadowed by corresponding command-line flag (either unset environment variable or disable flag)");
        }
        if (arguments.on("debug")) {
            terminal.warn("connecting to " + urls + " with --command-timeout=" + arguments.text("command-timeout"));
        }
        try {
            Client connected = connection
                    .client(urls, prefix)
                    // In etcdctl's words, which scripts look for.
                    .onAuthDisabled(
                            () -> terminal.warn(
                                    "Warning: --" + prefix
                                            + "user is ignored: retrying of unary invoker failed: etcdserver: authentication is not enabled"))
                    .build();
            opened.add(connected);
            return connected;
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw Exit.error(Exit.BAD_CONNECTION, String.valueOf(e.getMessage()));
        }
    }

    /** A call within {@code --command-timeout}. */
    <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return await(start(client(), method, request));
    }

    /** A call that may take any time once a member is reached, as etcdctl's transactions and user commands. */
    <Q, R> R callLongRunning(MethodDescriptor<Q, R> method, Q request) {
        return await(client().call(method, request, CallOptions.DEFAULT));
    }

    <Q, R> CompletableFuture<R> start(Client target, MethodDescriptor<Q, R> method, Q request) {
        if (arguments.on("debug")) {
            terminal.warn("calling " + method.getFullMethodName());
        }
        return target.call(method, request, deadline());
    }

    /** The time that this JVM needs to load gRPC's transport is granted on top, once. */
    CallOptions deadline() {
        long nanos = arguments.duration("command-timeout").toNanos();
        return CallOptions.DEFAULT.withDeadlineAfter(
                Math.max(nanos, nanos + Failures.START_NANOS), TimeUnit.NANOSECONDS);
    }

    <R> R await(CompletableFuture<R> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw failure(e);
        }
    }

    /** Repeats a call for as long as its cluster is unavailable, and says so once. */
    <R> R outlast(String cluster, Supplier<CompletableFuture<R>> call, CompletableFuture<Boolean> interrupted) {
        for (boolean warned = false; ; warned = true) {
            try {
                CompletableFuture<R> answer = call.get();
                CompletableFuture.anyOf(answer, interrupted).join();
                if (!answer.isDone()) {
                    throw Exit.plain(Exit.SIGNALED, "");
                }
                if (warned) {
                    terminal.warn(cluster + " is available again");
                }
                return answer.join();
            } catch (CompletionException e) {
                if (!Failures.isOutage(e)) {
                    throw failure(e);
                }
                if (!warned) {
                    terminal.warn("Warning: waiting for " + cluster + ": "
                            + failure(e).explanation());
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** For a stream, which reconnects in silence: says why, if the first connection cannot be made. */
    void warnIfUnreachable(CompletableFuture<?> opened) {
        CompletableFuture.delayedExecutor(arguments.duration("dial-timeout").toNanos(), TimeUnit.NANOSECONDS)
                .execute(() -> {
                    if (!opened.isDone()) {
                        var unused = client().call(
                                        MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                                .whenComplete((status, failure) -> {
                                    if (failure != null && !opened.isDone()) {
                                        terminal.warn("Warning: waiting for the cluster: "
                                                + failure(failure).explanation());
                                    }
                                });
                    }
                });
    }

    Exit failure(Throwable failure) {
        return Failures.exit(failure, arguments.has("user"));
    }

    void println(String line) {
        terminal.println(line);
    }

    @Override
    public synchronized void close() {
        terminal.flush();
        // Also before a halt: the JVM would wait 300 ms for the event loops, which are in native code.
        opened.forEach(Client::close);
    }
}
