package dev.quoin.etcdctl.v3;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import dev.quoin.etcdctl.cli.Arguments;
import dev.quoin.etcdctl.cli.Endpoints;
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
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What one v3 command works with: its arguments, its printer, and clients made from the global options. */
final class Session implements AutoCloseable {
    static final List<Option> OPTIONS = List.of(
            Option.value("endpoints", "127.0.0.1:2379", "Client URLs or addresses, separated by commas."),
            Option.value("write-out,w", "simple", "Output format: simple, json, table, fields or protobuf."),
            Option.flag("hex", "Print keys and values in hexadecimal."),
            Option.flag("debug", "Print the settings in effect and each call on standard error."),
            Option.value("dial-timeout", "2s", "Time to connect and authenticate."),
            Option.value("command-timeout", "5s", "Time for a short command."),
            Option.value("keepalive-time", "2s", "Idle time before a ping; gRPC raises it to 10s."),
            Option.value("keepalive-timeout", "6s", "Time to wait for a ping's answer."),
            Option.value("max-request-bytes", "0", "Largest request to send; 0 leaves the limit to the server."),
            Option.value("max-recv-bytes", "0", "Largest response to accept; 0 means no limit."),
            Option.flagOn("insecure-transport", "Use plain text unless a TLS option or an https URL is given."),
            Option.flagOn("insecure-discovery", "Accept SRV records of plain-text endpoints."),
            Option.flag("insecure-skip-tls-verify", "Do not verify the server's certificate."),
            Option.value("cert", "", "Client certificate file."),
            Option.value("key", "", "Client key file."),
            Option.value("cacert", "", "File of the certificate authorities to trust."),
            Option.value("user", "", "NAME or NAME:PASSWORD; asks for a missing password."),
            Option.value("password", "", "Password of --user."),
            Option.value("auth-jwt-token", "", "A JWT to send instead of logging in."),
            Option.value("discovery-srv,d", "", "Domain whose SRV records name the endpoints."),
            Option.value("discovery-srv-name", "", "Suffix of the SRV service name."));

    private static final long RETRY_NANOS = 250_000_000;

    final Arguments arguments;
    final Terminal terminal;
    final Printer printer;
    final KvOutput kvOutput;
    final int level;

    private final List<Client> opened = new ArrayList<>();
    private @Nullable List<String> endpoints;
    private @Nullable Client client;
    private @Nullable String shadowed;

    Session(Arguments arguments, Terminal terminal) {
        this.arguments = arguments;
        this.terminal = terminal;
        OPTIONS.forEach(option -> takeVariable(option.name()));
        this.printer = new Printer(terminal, arguments.text("write-out"), arguments.on("hex"));
        this.kvOutput = new KvOutput(printer, terminal);
        this.level = terminal.level();
    }

    /** {@code ETCDCTL_NAME} stands for {@code --name}. From 3.4 on, both together are an error for a command that connects. */
    void takeVariable(String option) {
        String variable = "ETCDCTL_" + option.toUpperCase(Locale.ROOT).replace('-', '_');
        if (terminal.variable(variable).isEmpty()) {
            return;
        }
        if (arguments.has(option)) {
            shadowed = variable;
            return;
        }
        String fallback = arguments.text(option);
        arguments.set(option, terminal.variable(variable));
        boolean isSwitch = fallback.matches("true|false");
        try {
            if (isSwitch) {
                arguments.on(option);
            } else if (fallback.matches("\\d+s")) {
                arguments.duration(option);
            }
        } catch (Exit invalid) {
            // etcdctl goes on too.
            terminal.warn("Warning: " + variable + ": " + invalid.reason());
            arguments.set(option, isSwitch ? "false" : fallback);
        }
    }

    synchronized List<String> endpoints() {
        if (endpoints == null) {
            endpoints = arguments.text("discovery-srv").isEmpty()
                    ? arguments.list("endpoints")
                    : Endpoints.discover(
                            arguments.text("discovery-srv"),
                            arguments.text("discovery-srv-name"),
                            arguments.on("insecure-discovery"),
                            terminal);
        }
        return endpoints;
    }

    /** The endpoints, or with {@code --cluster} the client URLs of all members. */
    List<String> clusterEndpoints() {
        takeVariable("cluster");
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
            ClientBuilder builder = Client.builder()
                    .endpoints(urls)
                    .proxyVariables(terminal.variables())
                    .failoverTimeout(Collections.max(
                            List.of(arguments.duration("dial-timeout"), arguments.duration("command-timeout"))))
                    .keepAlive(arguments.duration("keepalive-time"), arguments.duration("keepalive-timeout"), false)
                    .maxMessageBytes(limit("max-request-bytes"), limit("max-recv-bytes"));
            ClientTls tls = tls(prefix);
            if (tls != null) {
                builder.tls(tls);
            }
            if (!arguments.text(prefix + "user").isEmpty()) {
                resolvePassword(prefix);
                builder.credentials(arguments.text(prefix + "user"), arguments.text(prefix + "password"))
                        // In etcdctl's words, which scripts look for.
                        .onAuthDisabled(
                                () -> terminal.warn(
                                        "Warning: --" + prefix
                                                + "user is ignored: retrying of unary invoker failed: etcdserver: authentication is not enabled"));
            } else if (prefix.isEmpty() && arguments.has("auth-jwt-token")) {
                builder.token(arguments.text("auth-jwt-token"));
            }
            Client connected = builder.build();
            opened.add(connected);
            return connected;
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw Exit.error(Exit.BAD_CONNECTION, String.valueOf(e.getMessage()));
        }
    }

    private int limit(String option) {
        long bytes = arguments.number(option);
        return bytes <= 0 ? Integer.MAX_VALUE : (int) Math.min(bytes, Integer.MAX_VALUE);
    }

    @Nullable
    ClientTls tls(String prefix) {
        boolean skipVerify = prefix.isEmpty() && arguments.on("insecure-skip-tls-verify");
        boolean wanted = skipVerify || !arguments.on(prefix + "insecure-transport");
        for (String file : List.of("cacert", "cert", "key")) {
            if (arguments.has(prefix + file) && arguments.text(prefix + file).isEmpty()) {
                throw Exit.badArguments("empty string is passed to --" + prefix + file + " option");
            }
            wanted |= arguments.has(prefix + file);
        }
        if (!wanted) {
            return null;
        }
        ClientTls tls = Endpoints.tls(
                arguments.path(prefix + "cacert"),
                arguments.path(prefix + "cert"),
                arguments.path(prefix + "key"),
                skipVerify,
                Exit.BAD_ARGUMENTS);
        // SRV records are not authenticated, so the certificate must name the domain that was asked for.
        boolean byDomain = prefix.isEmpty() && arguments.has("discovery-srv") && !arguments.on("insecure-discovery");
        return byDomain ? tls.withServerName(arguments.text("discovery-srv")) : tls;
    }

    boolean wouldPrompt() {
        return arguments.has("user") && !arguments.text("user").contains(":") && !arguments.has("password");
    }

    private void resolvePassword(String prefix) {
        if (arguments.text(prefix + "password").isEmpty()) {
            String[] parts = arguments.text(prefix + "user").split(":", 2);
            arguments.set(prefix + "user", parts[0]);
            arguments.set(
                    prefix + "password",
                    parts.length == 2
                            ? parts[1]
                            : terminal.password(prefix.isEmpty() ? "Password: " : "Destination Password: "));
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
