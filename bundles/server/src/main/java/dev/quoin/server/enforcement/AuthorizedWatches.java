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
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The Watch requests. As in etcd, a watcher is checked when it is created. */
public final class AuthorizedWatches implements WatchRequests {
    private static final ByteString LEAST_KEY = ByteString.copyFrom(new byte[1]);

    private final AuthorizationFilter filter;
    private final WatchRequests next;
    private final Map<String, Integer> watchersOfUsers = new ConcurrentHashMap<>();

    public AuthorizedWatches(AuthorizationFilter filter, WatchRequests next) {
        this.filter = filter;
        this.next = next;
    }

    @Override
    public WatchStream open(WatchListener listener, Runnable stopped) throws MemberException {
        return new CountedWatchStream(watchersOfUsers, next, listener, stopped);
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

    @Override
    public void authorizeCounted(
            Caller caller, WatchCreateRequest request, WatchStream stream, Reply<WatchCreateRequest> reply) {
        if (!(stream instanceof CountedWatchStream counted)) {
            throw new IllegalArgumentException("the stream is not one of this member");
        }
        Reply<WatchCreateRequest> releasing = new FilteredReply<>(reply) {
            @Override
            MemberException failure(MemberException failure) {
                counted.cancelReservation();
                return failure;
            }
        };
        Call call = new Call(caller, "Watch", request, Kind.READ, requirement(request), counted);
        filter.admit(call, releasing, checked -> next.authorize(caller, request, checked));
    }

    private static Requirement requirement(WatchCreateRequest request) {
        ByteString key = request.getKey().isEmpty() ? LEAST_KEY : request.getKey();
        return access -> access.read(key, request.getRangeEnd());
    }
}
