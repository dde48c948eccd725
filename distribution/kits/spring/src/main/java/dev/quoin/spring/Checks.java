package dev.quoin.spring;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.CallOptions;
import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The checks behind health and readiness. Each completes in time with its problem, or with empty. None writes to the cluster. */
final class Checks {
    static final long TIMEOUT_SECONDS = 3;

    private Checks() {}

    /** Waits for checks, and returns the problem of the first that has one. */
    static Optional<String> firstProblem(List<CompletableFuture<Optional<String>>> checks) {
        return checks.stream()
                .map(CompletableFuture::join)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Makes the linearizable read of {@code etcdctl endpoint health}. */
    static CompletableFuture<Optional<String>> read(Client client) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(Keys.of("health"))
                .setCountOnly(true)
                .build();
        return client.call(KVGrpc.getRangeMethod(), request, deadline())
                .thenApply(response -> Optional.<String>empty())
                .exceptionally(failure -> Optional.of(Status.fromThrowable(failure))
                        .filter(status -> status.getCode() != Status.Code.PERMISSION_DENIED)
                        .map(status -> status.getCode() + ": " + status.getDescription()));
    }

    /**
     * Looks for these alarms in a member's status, since the Alarm call would write to the log. A refused call is no problem of the
     * cluster, and {@link #read} reports one that cannot be reached.
     */
    static CompletableFuture<Optional<String>> alarms(Client client, String... names) {
        return client.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), deadline())
                .thenApply(status -> Stream.of(names)
                        .filter(name -> status.getErrorsList().stream().anyMatch(error -> error.contains(name)))
                        .findFirst()
                        .map(name -> "the cluster has the alarm " + name + ", and refuses writes"))
                .exceptionally(failure -> Optional.empty());
    }

    private static CallOptions deadline() {
        return CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
