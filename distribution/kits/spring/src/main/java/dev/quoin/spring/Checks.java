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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The checks behind health and readiness. Each ends with its problem, or with empty. None writes to the cluster. */
final class Checks {
    static final long TIMEOUT_SECONDS = 3;

    private static final Status SILENT =
            Status.DEADLINE_EXCEEDED.withDescription("the cluster has not answered within " + TIMEOUT_SECONDS + " s");

    /** The clients whose user may not call Status. A member audits each refusal, so they do not ask again. */
    private static final Set<Client> DENIED_STATUS =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private Checks() {}

    /** A running check, and its result if it does not end in time. */
    record Check(CompletableFuture<Optional<String>> problem, Optional<String> ifSilent) {
        /** It avoids {@code completeOnTimeout}, whose timer thread would keep the application's class loader. */
        private Optional<String> await(long end) {
            try {
                return problem.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                return ifSilent;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Optional.of("the check was interrupted");
            } catch (ExecutionException e) {
                return Optional.of(String.valueOf(e.getCause()));
            }
        }
    }

    /** Waits for checks, returns the problem of the first that has one, and ends them all. */
    static Optional<String> firstProblem(List<Check> checks) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        Optional<String> first =
                checks.stream().flatMap(check -> check.await(end).stream()).findFirst();
        checks.forEach(check -> check.problem().cancel(false));
        return first;
    }

    /** Takes the first result of the client's own check, which chooses a linearizable read that its user is permitted. */
    static Check read(Client client) {
        CompletableFuture<ConnectionState> first = new CompletableFuture<>();
        ConnectionMonitor monitor = client.onConnectionState(first::complete);
        CompletableFuture<Optional<String>> problem = first.thenApply(state -> state == ConnectionState.CLOSED
                ? Optional.of("CANCELLED: the client is closed")
                : (state == ConnectionState.CONNECTING ? Optional.of(SILENT) : monitor.failure())
                        .map(Checks::describe));
        var unused = problem.whenComplete((result, failure) -> monitor.close());
        return new Check(problem, Optional.of(describe(SILENT)));
    }

    private static String describe(Status status) {
        return status.getCode() + ": " + status.getDescription();
    }

    /**
     * Looks for these alarms in a member's status, since the Alarm call would write to the log. A refused call is no problem of the
     * cluster, and {@link #read} reports one that cannot be reached.
     */
    static Check alarms(Client client, String... names) {
        return new Check(firstAlarm(client, names), Optional.empty());
    }

    private static CompletableFuture<Optional<String>> firstAlarm(Client client, String... names) {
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
