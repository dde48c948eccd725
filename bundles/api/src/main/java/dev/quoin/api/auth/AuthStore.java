package dev.quoin.api.auth;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The users, roles and tokens of one member. It identifies a caller and the ranges that its roles cover; the member
 * decides which permissions a request needs. {@link #apply} and {@link #reload} belong to the apply thread, all else to
 * any thread.
 */
@ProviderType
public interface AuthStore extends AutoCloseable {
    /** The state after the last applied entry. */
    AuthState state();

    /**
     * Applies an auth entry that the member has authorized.
     *
     * @param index the entry's index, which is part of a simple token
     * @param rules the cluster version
     * @return the simple token of an {@code authenticate} entry; otherwise the empty string
     * @throws MemberException with etcd's error; nothing has changed then
     */
    String apply(StoreTxn txn, InternalRaftRequest entry, long index, CompatibilityLevel rules) throws MemberException;

    /** Replaces the state by that of another store, and drops the simple tokens of users whose password differs there. */
    void reload(StateStore store) throws IOException;

    /** The owner of a token; null for one that is unknown, expired, or signed but not yet verified. Does not block. */
    @Nullable
    Identity identify(String token);

    /** The index of the log entry that a simple token claims to come from; 0 for any other text. */
    long issuedAt(String token);

    /** Whether tokens are signed, so that a new one must pass {@link #verify} before it is identified. */
    boolean signsTokens();

    /** Checks a token's signature and remembers a valid one. Blocks. */
    void verify(String token);

    /** Reads the signing keys again, and uses them if they have changed. Blocks. */
    void reloadKeys();

    /** Checks a password. Blocks for the time that bcrypt takes. */
    Login login(String user, String password) throws MemberException;

    /** The bcrypt hash of a password's first 72 bytes, in base64 as log entries carry it. Blocks. */
    String hash(String password);

    /** The audit log, or null where none is configured. */
    @Nullable
    AuditLog auditLog();

    @Override
    void close();
}
