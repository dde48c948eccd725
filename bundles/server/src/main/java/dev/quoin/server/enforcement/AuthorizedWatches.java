package dev.quoin.server.enforcement;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.api.server.WatchRequests;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.server.enforcement.Call.Kind;
import dev.quoin.server.policy.Requirement;

/** The Watch requests. As in etcd, a watcher is checked when it is created. */
public record AuthorizedWatches(AuthorizationFilter filter, WatchRequests next) implements WatchRequests {
    private static final ByteString LEAST_KEY = ByteString.copyFrom(new byte[1]);

    @Override
    public WatchStream open(WatchListener listener, Runnable stopped) throws MemberException {
        return next.open(listener, stopped);
    }

    @Override
    public boolean mayWatch(Caller caller, WatchCreateRequest request) {
        return filter.refusal(caller, requirement(request)) == null && next.mayWatch(caller, request);
    }

    @Override
    public void authorize(Caller caller, WatchCreateRequest request, Reply<WatchCreateRequest> reply) {
        Call call = new Call(caller, "Watch", request, Kind.READ, requirement(request));
        filter.admit(call, reply, checked -> next.authorize(caller, request, checked));
    }

    private static Requirement requirement(WatchCreateRequest request) {
        ByteString key = request.getKey().isEmpty() ? LEAST_KEY : request.getKey();
        return access -> access.read(key, request.getRangeEnd());
    }
}
