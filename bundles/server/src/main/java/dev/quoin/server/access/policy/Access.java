package dev.quoin.server.access.policy;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.mvcc.Lease;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks requests of one identity against one auth state, in which authentication is enabled. Every method throws etcd's
 * error for the first permission that is lacking.
 */
public final class Access {
    private static final String ARCHIVER = "quoin-archiver";

    /** As both ends of a range, it means all keys. */
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    /** Which parts of a transaction are checked. */
    enum Scope {
        /** Everything: before every request, and when entries are applied at cluster version 3.7. */
        FULL,
        /** As etcd 3.5 and 3.6 apply another member's entry: without the outermost ranges. */
        APPLY_3_5,
        /** As etcd 3.4.23 does: also without nested transactions, and without the lease and prev_kv of their puts. */
        APPLY_3_4,
        /** Only the reads, whose results the response reveals. An old auth revision is accepted. */
        READS
    }

    private final AuthState state;
    private final Identity identity;
    private final Lessor lessor;
    private final Scope scope;
    private final CompatibilityLevel rules;
    private final @Nullable List<String> roles;
    private final boolean root;

    Access(AuthState state, Identity identity, Lessor lessor, Scope scope, CompatibilityLevel rules) {
        this.state = state;
        this.identity = identity;
        this.lessor = lessor;
        this.scope = scope;
        this.rules = rules;
        this.roles = state.rolesOf(identity.user());
        this.root = roles != null && roles.contains(AuthState.ROOT);
    }

    public void authenticated() throws MemberException {
        if (identity.user().isEmpty()) {
            throw new MemberException(EtcdError.USER_EMPTY);
        }
    }

    public void root() throws MemberException {
        authenticated();
        if (!root) {
            throw new MemberException(roles == null ? EtcdError.USER_NOT_FOUND : EtcdError.PERMISSION_DENIED);
        }
    }

    /**
     * A backup has the password hashes besides all keys. So permission to read those is not enough, and neither is a role that only
     * happens to have the name.
     */
    public void backUp() throws MemberException {
        if (!root && roles != null && roles.contains(ARCHIVER)) {
            read(ALL, ALL);
        } else {
            root();
        }
    }

    /** Users may look at themselves. */
    public void user(String name) throws MemberException {
        authenticated();
        if (!name.equals(identity.user())) {
            root();
        }
    }

    /** Users may look at their own roles. */
    public void role(String name) throws MemberException {
        if (roles == null || !roles.contains(name)) {
            root();
        }
    }

    public void read(ByteString key, ByteString rangeEnd) throws MemberException {
        current();
        permitted(root || state.mayRead(identity.user(), key, rangeEnd));
    }

    /** Does not check the put's lease; {@link #writeLease} does. */
    public void put(PutRequest put) throws MemberException {
        write(put.getKey(), ByteString.EMPTY);
        if (put.getPrevKv()) {
            read(put.getKey(), ByteString.EMPTY);
        }
    }

    public void deleteRange(DeleteRangeRequest delete) throws MemberException {
        write(delete.getKey(), delete.getRangeEnd());
        if (delete.getPrevKv()) {
            read(delete.getKey(), delete.getRangeEnd());
        }
    }

    /** The compares and both branches, at every depth. */
    public void txn(TxnRequest txn) throws MemberException {
        txn(txn, true);
    }

    /** Attaching a key to a lease, renewing it or revoking it needs write permission for all of its keys. */
    public void writeLease(long id) throws MemberException {
        // etcd 3.4 also refuses root when its revision is old.
        if (id == 0 || scope == Scope.READS || (root && scope != Scope.APPLY_3_4)) {
            return;
        }
        for (ByteString key : lessor.unorderedKeys(id)) {
            write(key, ByteString.EMPTY);
        }
    }

    /**
     * Before a revocation is proposed. The lease's keys are checked when it is applied, but root's revision is not: see
     * {@link Authorizer#revoker}. So what etcd 3.4 refuses for root's old revision is refused here.
     */
    public void revokeLease(long id) throws MemberException {
        authenticated();
        if (root
                && rules == CompatibilityLevel.V3_4
                && !lessor.unorderedKeys(id).isEmpty()) {
            current();
        }
    }

    /** Needs read permission for each key. */
    public void readEach(List<ByteString> keys) throws MemberException {
        authenticated();
        for (int i = 0; !root && i < keys.size(); i++) {
            read(keys.get(i), ByteString.EMPTY);
        }
    }

    /** Listing leases needs permission to read the keys of all of them. */
    public void readLeases() throws MemberException {
        authenticated();
        if (!root) {
            for (Lease lease : lessor.leases()) {
                readEach(lessor.unorderedKeys(lease.id()));
            }
        }
    }

    private void txn(TxnRequest txn, boolean outermost) throws MemberException {
        for (Compare compare : txn.getCompareList()) {
            read(compare.getKey(), compare.getRangeEnd());
        }
        for (RequestOp op : txn.getSuccessList()) {
            op(op, outermost);
        }
        for (RequestOp op : txn.getFailureList()) {
            op(op, outermost);
        }
    }

    private void op(RequestOp op, boolean outermost) throws MemberException {
        switch (op.getRequestCase()) {
            case REQUEST_RANGE -> {
                if (!outermost || scope == Scope.FULL || scope == Scope.READS) {
                    read(op.getRequestRange().getKey(), op.getRequestRange().getRangeEnd());
                }
            }
            case REQUEST_PUT -> {
                if (scope == Scope.APPLY_3_4) {
                    write(op.getRequestPut().getKey(), ByteString.EMPTY);
                } else {
                    put(op.getRequestPut());
                    writeLease(op.getRequestPut().getLease());
                }
            }
            case REQUEST_DELETE_RANGE -> deleteRange(op.getRequestDeleteRange());
            case REQUEST_TXN -> {
                if (scope != Scope.APPLY_3_4) {
                    txn(op.getRequestTxn(), false);
                }
            }
            case REQUEST_NOT_SET -> {}
        }
    }

    private void write(ByteString key, ByteString rangeEnd) throws MemberException {
        if (scope != Scope.READS) {
            current();
            permitted(root || state.mayWrite(identity.user(), key, rangeEnd));
        }
    }

    private void current() throws MemberException {
        if (identity.revision() == 0) {
            throw new MemberException(EtcdError.USER_EMPTY);
        }
        if (scope != Scope.READS && Long.compareUnsigned(identity.revision(), state.revision()) < 0) {
            throw new MemberException(EtcdError.AUTH_OLD_REVISION);
        }
    }

    private static void permitted(boolean permitted) throws MemberException {
        if (!permitted) {
            throw new MemberException(EtcdError.PERMISSION_DENIED);
        }
    }
}
