package dev.quoin.api.auth;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Holds the users, roles and tokens of one member. It identifies a caller and the key ranges that the caller's roles
 * cover; the member decides which permissions a request needs.
 *
 * <p>Only the thread that applies log entries may call {@link #apply} and {@link #reload}. Any thread may call the
 * other methods.
 */
@ConsumerType
public interface AuthStore extends AutoCloseable {
    /** Returns the users, roles and permissions as of the last applied log entry. */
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

    /**
     * Returns the owner of a token, without blocking. The result is null if the token is unknown, has expired, or is a
     * signed token that has not yet passed {@link #verify}.
     */
    @Nullable
    Identity identify(String token);

    /** Returns the index of the log entry that a simple token claims to come from; 0 for any other text. */
    long issuedAt(String token);

    /** Returns whether tokens are signed, so that a new one must pass {@link #verify} before it is identified. */
    boolean signsTokens();

    /**
     * Checks a token's signature, so that {@link #identify} recognizes the token if it is valid. An invalid token causes
     * no exception, and stays unknown. This method blocks.
     */
    void verify(String token);

    /** Reads the signing keys again, and uses them if they have changed. This method blocks. */
    void reloadKeys();

    /**
     * Checks a user's password. This method blocks while bcrypt runs.
     *
     * @throws MemberException with etcd's error if the login is refused
     */
    Login login(String user, String password) throws MemberException;

    /** Returns the bcrypt hash of a password's first 72 bytes, in base64 as log entries carry it. This method blocks. */
    String hash(String password);

    /** Returns the audit log, or null if none is configured. */
    @Nullable
    AuditLog auditLog();

    /** Discards the tokens held in memory and closes the audit log. The caller of {@link AuthStores#open} calls it. */
    @Override
    void close();
}
