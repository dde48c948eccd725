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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The checks behind health and readiness. Each ends with the text of each problem by its code. None writes to the cluster. */
final class Checks {
    static final long TIMEOUT_SECONDS = 3;

    private static final Status SILENT =
            Status.DEADLINE_EXCEEDED.withDescription("the cluster has not answered within " + TIMEOUT_SECONDS + " s");

    /** The clients whose user may not call Status. A member audits each refusal, so they do not ask again. */
    private static final Set<Client> DENIED_STATUS =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private Checks() {}

    /** A running check, and its result if it does not end in time. */
    record Check(CompletableFuture<Map<String, String>> problems, Map<String, String> ifSilent) {
        /** It avoids {@code completeOnTimeout}, whose timer thread would keep the application's class loader. */
        private Map<String, String> await(long end) {
            try {
                return problems.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                return ifSilent;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Map.of("other", "the check was interrupted");
            } catch (ExecutionException e) {
                return Map.of("other", String.valueOf(e.getCause()));
            }
        }
    }

    /** Waits for checks, returns the problems of the first that has some, and ends them all. */
    static Map<String, String> firstProblems(List<Check> checks) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        Map<String, String> first = checks.stream()
                .map(check -> check.await(end))
                .filter(problems -> !problems.isEmpty())
                .findFirst()
                .orElse(Map.of());
        checks.forEach(check -> check.problems().cancel(false));
        return first;
    }

    /** Returns one text for the result of {@link #firstProblems}. */
    static Optional<String> text(Map<String, String> problems) {
        return problems.values().stream().reduce((first, second) -> first + "; " + second);
    }

    /** Takes the first result of the client's own check, which chooses a linearizable read that its user is permitted. */
    static Check read(Client client) {
        CompletableFuture<ConnectionState> first = new CompletableFuture<>();
        ConnectionMonitor monitor = client.onConnectionState(first::complete);
        CompletableFuture<Map<String, String>> problem = first.thenApply(state -> state == ConnectionState.CLOSED
                ? Map.of("read", "CANCELLED: the client is closed")
                : (state == ConnectionState.CONNECTING ? Optional.of(SILENT) : monitor.failure())
                        .map(Checks::describe)
                        .orElse(Map.of()));
        var unused = problem.whenComplete((result, failure) -> monitor.close());
        return new Check(problem, describe(SILENT));
    }

    private static Map<String, String> describe(Status status) {
        return Map.of("read", status.getCode() + ": " + status.getDescription());
    }

    /**
     * Looks for these alarms in a member's status, since the Alarm call would write to the log. A refused call is no problem of the
     * cluster, and {@link #read} reports one that cannot be reached.
     */
    static Check alarms(Client client, String... names) {
        return new Check(firstAlarm(client, names), Map.of());
    }

    private static CompletableFuture<Map<String, String>> firstAlarm(Client client, String... names) {
        if (DENIED_STATUS.contains(client)) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return client.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), deadline())
                .thenApply(status -> Stream.of(names)
                        .filter(name -> status.getErrorsList().stream().anyMatch(error -> error.contains(name)))
                        .findFirst()
                        .map(name -> Map.of("alarm", "the cluster has the alarm " + name + ", and refuses writes"))
                        .orElse(Map.of()))
                .exceptionally(failure -> {
                    if (Status.fromThrowable(failure).getCode() == Status.Code.PERMISSION_DENIED) {
                        DENIED_STATUS.add(client);
                    }
                    return Map.of();
                });
    }

    private static CallOptions deadline() {
        return CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
