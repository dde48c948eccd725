package dev.quoin.spring;

import dev.quoin.client.Client;
import dev.quoin.client.ConnectionMonitor;
import dev.quoin.client.ConnectionState;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.CallOptions;
import io.grpc.Status;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The checks behind health and readiness. Each completes in time with its problem, or with empty. None writes to the cluster. */
final class Checks {
    static final long TIMEOUT_SECONDS = 3;

    private static final Status SILENT =
            Status.DEADLINE_EXCEEDED.withDescription("the cluster has not answered within " + TIMEOUT_SECONDS + " s");

    /** The clients whose user may not call Status. A member audits each refusal, so they do not ask again. */
    private static final Set<Client> DENIED_STATUS =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private Checks() {}

    /** Waits for checks, and returns the problem of the first that has one. */
    static Optional<String> firstProblem(List<CompletableFuture<Optional<String>>> checks) {
        return checks.stream()
                .map(CompletableFuture::join)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Takes the first result of the client's own check, which chooses a linearizable read that its user is permitted. */
    static CompletableFuture<Optional<String>> read(Client client) {
        CompletableFuture<ConnectionState> first = new CompletableFuture<>();
        ConnectionMonitor monitor = client.onConnectionState(first::complete);
        return first.completeOnTimeout(ConnectionState.CONNECTING, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(state -> {
                    monitor.close();
                    if (state == ConnectionState.CLOSED) {
                        return Optional.of("CANCELLED: the client is closed");
                    }
                    return (state == ConnectionState.CONNECTING ? Optional.of(SILENT) : monitor.failure())
                            .map(status -> status.getCode() + ": " + status.getDescription());
                });
    }

    /**
     * Looks for these alarms in a member's status, since the Alarm call would write to the log. A refused call is no problem of the
     * cluster, and {@link #read} reports one that cannot be reached.
     */
    static CompletableFuture<Optional<String>> alarms(Client client, String... names) {
        if (DENIED_STATUS.contains(client)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return client.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), deadline())
                .thenApply(status -> Stream.of(names)
                        .filter(name -> status.getErrorsList().stream().anyMatch(error -> error.contains(name)))
                        .findFirst()
                        .map(name -> "the cluster has the alarm " + name + ", and refuses writes"))
                .exceptionally(failure -> {
                    if (Status.fromThrowable(failure).getCode() == Status.Code.PERMISSION_DENIED) {
                        DENIED_STATUS.add(client);
                    }
                    return Optional.empty();
                });
    }

    private static CallOptions deadline() {
        return CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
