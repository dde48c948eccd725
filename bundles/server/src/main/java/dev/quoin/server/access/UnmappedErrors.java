package dev.quoin.server.access;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import java.util.Map;

/** Before 3.6, etcd refuses Defragment, Hash, HashKV and Snapshot with the auth store's own errors and the code UNKNOWN. */
public final class UnmappedErrors<T> extends FilteredReply<T> {
    private static final Map<String, String> TEXTS = Map.of(
            EtcdError.USER_EMPTY.text(), "auth: user name is empty",
            EtcdError.USER_NOT_FOUND.text(), "auth: user not found",
            EtcdError.PERMISSION_DENIED.text(), "auth: permission denied",
            EtcdError.INVALID_AUTH_TOKEN.text(), "auth: invalid auth token");

    public UnmappedErrors(Reply<T> reply) {
        super(reply);
    }

    @Override
    protected MemberException failure(MemberException failure) {
        String text = TEXTS.get(failure.text());
        return text == null ? failure : new MemberException(text);
    }
}
