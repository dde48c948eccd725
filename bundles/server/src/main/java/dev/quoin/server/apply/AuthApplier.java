package dev.quoin.server.apply;

import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.access.login.Sessions;
import dev.quoin.server.access.policy.Authorizer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Authorizes every committed request, and applies those of the Auth service. The apply thread. */
public final class AuthApplier {
    private final Authorizer authorizer;
    private final Supplier<ResponseHeader> header;

    public AuthApplier(Authorizer authorizer, Supplier<ResponseHeader> header) {
        this.authorizer = authorizer;
        this.header = header;
    }

    /**
     * The outcome of an entry that is refused or belongs to the Auth service; null for one that is still to be applied. The
     * response to every auth entry is an {@link AuthenticateResponse}.
     */
    @Nullable
    Outcome apply(StoreTxn txn, InternalRaftRequest entry, long index) {
        MemberException refusal = authorizer.refusalAtApply(entry);
        if (refusal != null) {
            return Outcome.failed(refusal);
        }
        if (entry.hasPut() || entry.hasTxn()) {
            return null;
        }
        if (entry.hasAuthenticate() && authorizer.logins().applySession(entry.getAuthenticate(), index)) {
            return withToken(Sessions.suffix(index));
        }
        if (entry.hasAuthenticate() || (Authorizer.changesAuth(entry) && authorizer.installed())) {
            try {
                return withToken(authorizer.apply(txn, entry, index));
            } catch (MemberException e) {
                return Outcome.failed(e);
            }
        }
        return onlyReads(entry) ? Outcome.NOTHING : null;
    }

    private Outcome withToken(String token) {
        return Outcome.of(AuthenticateResponse.newBuilder()
                .setHeader(header.get())
                .setToken(token)
                .build());
    }

    /** The outcome for a waiting client that must not see the entry's response; otherwise null. */
    @Nullable
    Outcome withheld(InternalRaftRequest entry) {
        MemberException refusal = authorizer.responseRefusal(entry);
        return refusal == null ? null : Outcome.failed(refusal);
    }

    /** etcd members put these reads into the log, and only the proposer needs their result. */
    private static boolean onlyReads(InternalRaftRequest entry) {
        return entry.hasAuthStatus()
                || entry.hasAuthUserGet()
                || entry.hasAuthUserList()
                || entry.hasAuthRoleGet()
                || entry.hasAuthRoleList();
    }
}
