package dev.quoin.ctl.rebuild;

import dev.quoin.client.Client;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.gocompat.net.Address;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A member that is asked over its client API. */
final class RunningMember implements AutoCloseable {

    private static final long CALL_SECONDS_MAX = 10;
    private static final long SNAPSHOT_HOURS_MAX = 24;
    private static final int CLIENT_PORT = 2379;

    private final String url;
    private final Client client;
    private final long callNanos;

    RunningMember(String url, ClusterOptions cluster) throws CommandException {
        this.url = url;
        callNanos = cluster.commandTimeout()
                .orElse(Duration.ofSeconds(CALL_SECONDS_MAX))
                .toNanos();
        try {
            Address address = Address.parse(url, "").withDefaultPort(CLIENT_PORT);
            // A member that is down is passed over at once.
            client = cluster.connect(List.of(address.toString()), builder -> builder.failoverTimeout(Duration.ZERO));
        } catch (URISyntaxException | IllegalArgumentException e) {
            throw new CommandException(e.getMessage() + "; expected http://HOST:PORT or https://HOST:PORT", e);
        }
    }

    String url() {
        return url;
    }

    ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(client.channel()).withDeadlineAfter(callNanos, TimeUnit.NANOSECONDS);
    }

    MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(client.channel()).withDeadlineAfter(callNanos, TimeUnit.NANOSECONDS);
    }

    /** For what takes as long as the database is large. */
    MaintenanceGrpc.MaintenanceBlockingStub longRunning() {
        return MaintenanceGrpc.newBlockingStub(client.channel()).withDeadlineAfter(SNAPSHOT_HOURS_MAX, TimeUnit.HOURS);
    }

    @Override
    public void close() {
        client.close();
    }
}
