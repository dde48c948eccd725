package dev.quoin.ctl.rebuild;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.ctl.CommandException;
import dev.quoin.gocompat.net.Address;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.Channel;
import java.io.IOException;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A member that is asked over its client API. */
final class RunningMember implements AutoCloseable {

    private static final long CALL_SECONDS_MAX = 10;
    private static final long SNAPSHOT_HOURS_MAX = 24;
    private static final int CLIENT_PORT = 2379;

    private final String url;
    private final Client client;
    private final Channel channel;

    RunningMember(String url, ClientSecurity security) throws IOException, CommandException {
        this.url = url;
        try {
            Address address = Address.parse(url, "").withDefaultPort(CLIENT_PORT);
            // A member that is down is passed over at once.
            ClientBuilder builder =
                    Client.builder().endpoints(address.toString()).failoverTimeout(Duration.ZERO);
            if (address.secure()) {
                builder.tls(security.tls());
            }
            if (security.user() != null) {
                String[] parts = security.user().split(":", 2);
                builder.credentials(parts[0], parts.length < 2 ? "" : parts[1]);
            }
            client = builder.build();
        } catch (URISyntaxException | IllegalArgumentException e) {
            throw new CommandException(e.getMessage() + "; expected http://HOST:PORT or https://HOST:PORT", e);
        }
        channel = client.channel();
    }

    String url() {
        return url;
    }

    ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    }

    MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /** For what takes as long as the database is large. */
    MaintenanceGrpc.MaintenanceBlockingStub patient() {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(SNAPSHOT_HOURS_MAX, TimeUnit.HOURS);
    }

    @Override
    public void close() {
        client.close();
    }
}
