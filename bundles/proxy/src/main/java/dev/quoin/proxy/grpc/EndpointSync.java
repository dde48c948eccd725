package dev.quoin.proxy.grpc;

import dev.quoin.client.Client;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the client's endpoints with the client URLs of the voting members, at an interval. */
final class EndpointSync implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointSync.class);

    private final Client cluster;
    private final Future<?> timer;
    private final AtomicBoolean running = new AtomicBoolean();

    EndpointSync(Client cluster, ScheduledExecutorService loop, long intervalMillis) {
        this.cluster = cluster;
        timer = loop.scheduleWithFixedDelay(this::sync, intervalMillis, intervalMillis, TimeUnit.MILLISECONDS);
    }

    private void sync() {
        if (!running.compareAndSet(false, true)) {
            return;
        }
        var members = cluster.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
        Futures.onDone(members.thenAccept(this::apply), (ignored, failure) -> {
            running.set(false);
            if (failure != null) {
                LOG.atInfo().addKeyValue("error", failure.getMessage()).log("Auto sync endpoints failed.");
            }
        });
    }

    private void apply(MemberListResponse members) {
        List<String> urls = members.getMembersList().stream()
                .filter(member -> !member.getIsLearner())
                .flatMap(member -> member.getClientURLsList().stream())
                .distinct()
                .toList();
        if (!timer.isCancelled() && !urls.equals(cluster.endpoints())) {
            cluster.setEndpoints(urls);
            LOG.atInfo().addKeyValue("endpoints", urls).log("updated endpoints from the member list");
        }
    }

    @Override
    public void close() {
        timer.cancel(false);
    }
}
