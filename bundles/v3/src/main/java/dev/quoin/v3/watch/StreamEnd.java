package dev.quoin.v3.watch;

import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.calls.member.Statuses;
import io.grpc.Status;

/** Finds the status of a stream that the member has ended. */
final class StreamEnd {
    private StreamEnd() {}

    /** A member ends its streams when it stops or is fenced. They get the status that a new stream would get. */
    static Status whyStopped(Member member, WatchListener listener) {
        try {
            member.watches().open(listener, () -> {}).close();
            return Statuses.of(EtcdError.STOPPED);
        } catch (MemberException e) {
            return Statuses.of(e.code() == EtcdError.CORRUPT.code() ? EtcdError.CORRUPT : EtcdError.STOPPED);
        }
    }
}
