package dev.quoin.proxy.grpc.watch;

import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.proxy.grpc.call.Identity;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Once a stream requires a leader, keeps an empty one of that kind open at the cluster, and ends them when it does. */
final class LeaderMonitor {
    private static final long REOPEN_MILLIS = 200;
    private static final Caller CALLER = new Caller(Identity.ANONYMOUS, true, "", Context.ROOT);

    private final Channel cluster;
    private final ScheduledExecutorService loop;
    private final Set<WatchStream> streams = new HashSet<>();
    private @Nullable ClientCall<WatchRequest, WatchResponse> call;

    /** @param cluster calls back on the loop */
    LeaderMonitor(Channel cluster, ScheduledExecutorService loop) {
        this.cluster = cluster;
        this.loop = loop;
    }

    void add(WatchStream stream) {
        streams.add(stream);
        open();
    }

    void remove(WatchStream stream) {
        streams.remove(stream);
    }

    private void open() {
        if (call != null || streams.isEmpty()) {
            return;
        }
        call = CALLER.start(cluster, WatchGrpc.getWatchMethod(), CallOptions.DEFAULT, new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                call = null;
                if (Futures.isNoLeader(status)) {
                    List.copyOf(streams).forEach(stream -> stream.close(status));
                }
                var unused = loop.schedule(LeaderMonitor.this::open, REOPEN_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }
}
