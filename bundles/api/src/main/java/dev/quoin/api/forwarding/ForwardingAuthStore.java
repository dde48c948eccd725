package dev.quoin.api.forwarding;

import dev.quoin.api.auth.AuditLog;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.auth.Login;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of an {@link AuthStore}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingAuthStore implements AuthStore {

    /** Creates a wrapper. */
    protected ForwardingAuthStore() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract AuthStore delegate();

    @Override
    public AuthState state() {
        return delegate().state();
    }

    @Override
    public String apply(StoreTxn txn, InternalRaftRequest entry, long index, CompatibilityLevel rules)
            throws MemberException {
        return delegate().apply(txn, entry, index, rules);
    }

    @Override
    public void reload(StateStore store) throws IOException {
        delegate().reload(store);
    }

    @Override
    public @Nullable Identity identify(String token) {
        return delegate().identify(token);
    }

    @Override
    public long issuedAt(String token) {
        return delegate().issuedAt(token);
    }

    @Override
    public boolean signsTokens() {
        return delegate().signsTokens();
    }

    @Override
    public void verify(String token) {
        delegate().verify(token);
    }

    @Override
    public void reloadKeys() {
        delegate().reloadKeys();
    }

    @Override
    public Login login(String user, String password) throws MemberException {
        return delegate().login(user, password);
    }

    @Override
    public String hash(String password) {
        return delegate().hash(password);
    }

    @Override
    public @Nullable AuditLog auditLog() {
        return delegate().auditLog();
    }

    @Override
    public void close() {
        delegate().close();
    }
}
