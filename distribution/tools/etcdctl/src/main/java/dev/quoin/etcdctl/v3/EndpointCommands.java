package dev.quoin.etcdctl.v3;

import com.google.protobuf.Message;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.output.Json;
import dev.quoin.etcdctl.output.Printer;
import dev.quoin.etcdctl.output.StatusOutput;
import dev.quoin.gocompat.flags.GoDuration;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmResponse;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.HashKVResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code endpoint}: each endpoint is asked by itself, all at once. */
final class EndpointCommands {
    static final Option CLUSTER = Option.flag("cluster", "Use the client URLs of all members.");

    private record EndpointResponse<R>(String endpoint, R response) {}

    private record Health(String endpoint, String took, String error) {}

    private EndpointCommands() {}

    static List<Command<Session>> all() {
        return List.of(
                new Command<>(
                        "endpoint health",
                        "[...]",
                        "Check the health of each endpoint.",
                        EndpointCommands::health,
                        CLUSTER),
                new Command<>(
                        "endpoint status", "[...]", "Print the endpoints' status.", EndpointCommands::status, CLUSTER),
                new Command<>(
                        "endpoint hashkv",
                        "[...]",
                        "Print a hash of each endpoint's key history.",
                        EndpointCommands::hashKv,
                        CLUSTER,
                        Option.value("rev", "0", "Highest revision to hash; 0 means the latest.")));
    }

    private static void health(Session session) {
        List<String> endpoints;
        try {
            endpoints = session.clusterEndpoints();
        } catch (Exit e) {
            // Also a failed login is an unhealthy cluster.
            throw e.reworded(Exit.ERROR, e.reason());
        }
        List<CompletableFuture<Health>> checks =
                endpoints.stream().map(endpoint -> check(session, endpoint)).toList();
        List<Health> all = checks.stream().map(session::await).toList();
        Printer printer = session.printer;
        printer.result()
                .table(
                        List.of("endpoint", "health", "took", "error"),
                        all.stream()
                                .map(one -> List.of(one.endpoint, "" + one.error.isEmpty(), one.took, one.error))
                                .toList())
                .simple(() -> all.forEach(one -> {
                    if (one.error.isEmpty()) {
                        Consumer<String> out = session.level == 4 ? session.terminal::warn : session::println;
                        out.accept(one.endpoint + " is healthy: successfully committed proposal: took = " + one.took);
                    } else {
                        session.terminal.warn(one.endpoint + " is unhealthy: failed to commit proposal: " + one.error);
                    }
                }))
                .json(() -> all.stream()
                        .map(one -> one.error.isEmpty()
                                ? Json.object("endpoint", one.endpoint, "health", true, "took", one.took)
                                : Json.object(
                                        "endpoint",
                                        one.endpoint,
                                        "health",
                                        false,
                                        "took",
                                        one.took,
                                        "error",
                                        one.error))
                        .toList())
                .fields(() -> all.forEach(one -> {
                    printer.field("Endpoint", GoText.quote(one.endpoint));
                    printer.field("Health", one.error.isEmpty());
                    printer.field("Took", one.took);
                    printer.field("Error", one.error);
                    session.println("");
                }))
                .print();
        if (all.stream().anyMatch(one -> !one.error.isEmpty())) {
            throw Exit.error(Exit.ERROR, "unhealthy cluster");
        }
    }

    private static CompletableFuture<Health> check(Session session, String endpoint) {
        Client client = session.connect(List.of(endpoint), "");
        long start = System.nanoTime();
        return session.start(
                        client,
                        KVGrpc.getRangeMethod(),
                        RangeRequest.newBuilder().setKey(Keys.of("health")).build())
                .handle((response, failure) -> {
                    String error = "";
                    if (failure != null) {
                        Exit exit = session.failure(failure);
                        session.terminal.warnOfCause(exit);
                        error = exit.reason();
                    }
                    // A refusal went through the quorum too.
                    return new Health(
                            endpoint,
                            GoDuration.text(Duration.ofNanos(System.nanoTime() - start)),
                            error.endsWith("permission denied") ? "" : error);
                })
                .thenCompose(read -> session.level < 5 || !read.error.isEmpty()
                        ? CompletableFuture.completedFuture(read)
                        : session.start(client, MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance())
                                .handle((alarms, failure) -> new Health(
                                        endpoint,
                                        read.took,
                                        failure == null ? describe(alarms) : "Unable to fetch the alarm list")));
    }

    private static String describe(AlarmResponse alarms) {
        return alarms.getAlarmsCount() == 0
                ? ""
                : alarms.getAlarmsList().stream()
                        .map(alarm -> alarm.getAlarm() + " ")
                        .collect(Collectors.joining("", "Active Alarm(s): ", ""));
    }

    private static void status(Session session) {
        List<String> endpoints = session.clusterEndpoints();
        List<EndpointResponse<StatusResponse>> answers = ask(
                session, endpoints, "status", MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        StatusOutput output = new StatusOutput(session.printer, session.level);
        session.printer
                .result()
                .table(
                        output.header(),
                        answers.stream()
                                .map(one -> output.row(one.endpoint, one.response))
                                .toList())
                .json(() -> json(session, answers, "Status"))
                .fields(() -> answers.forEach(one -> {
                    output.fields(one.endpoint, one.response);
                    session.println("");
                }))
                .print();
        if (answers.size() < endpoints.size()) {
            throw Exit.plain(Exit.ERROR, "");
        }
    }

    private static void hashKv(Session session) {
        List<String> endpoints = session.clusterEndpoints();
        HashKVRequest request = HashKVRequest.newBuilder()
                .setRevision(session.arguments.number("rev"))
                .build();
        List<EndpointResponse<HashKVResponse>> answers =
                ask(session, endpoints, "hash", MaintenanceGrpc.getHashKVMethod(), request);
        int columns = session.level >= 6 ? 3 : 2;
        Printer printer = session.printer;
        printer.result()
                .table(
                        List.of("endpoint", "hash", "hash revision").subList(0, columns),
                        answers.stream()
                                .map(one -> List.of(
                                                one.endpoint,
                                                Integer.toUnsignedString(one.response.getHash()),
                                                Long.toString(one.response.getHashRevision()))
                                        .subList(0, columns))
                                .toList())
                .json(() -> json(session, answers, "HashKV"))
                .fields(() -> answers.forEach(one -> {
                    printer.headerFields(one.response.getHeader());
                    printer.field("Endpoint", GoText.quote(one.endpoint));
                    printer.field("Hash", Integer.toUnsignedString(one.response.getHash()));
                    if (session.level >= 6) {
                        printer.field("HashRevision", one.response.getHashRevision());
                    }
                    session.println("");
                }))
                .print();
        if (answers.size() < endpoints.size()) {
            throw Exit.plain(Exit.ERROR, "");
        }
    }

    private static <R extends Message> @Nullable Object json(
            Session session, List<EndpointResponse<R>> answers, String name) {
        return answers.isEmpty() && session.level >= 6
                ? null
                : answers.stream()
                        .map(one -> Json.object("Endpoint", one.endpoint, name, Json.of(one.response, session.level)))
                        .toList();
    }

    /** The answers of those endpoints that gave one; the others are reported. */
    private static <Q, R> List<EndpointResponse<R>> ask(
            Session session, List<String> endpoints, String what, MethodDescriptor<Q, R> method, Q request) {
        List<CompletableFuture<R>> calls = endpoints.stream()
                .map(endpoint -> session.start(session.connect(List.of(endpoint), ""), method, request))
                .toList();
        List<EndpointResponse<R>> answers = new ArrayList<>();
        for (int i = 0; i < calls.size(); i++) {
            try {
                answers.add(new EndpointResponse<>(endpoints.get(i), session.await(calls.get(i))));
            } catch (Exit e) {
                if (e.code() != Exit.ERROR) {
                    throw e;
                }
                session.terminal.report(e.asPlain(
                        "Failed to get the " + what + " of endpoint " + endpoints.get(i) + " (" + e.reason() + ")"));
            }
        }
        return answers;
    }
}
