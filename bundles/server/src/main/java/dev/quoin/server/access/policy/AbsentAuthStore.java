package dev.quoin.server.access.policy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuditLog;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.auth.Login;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stands in while the auth bundle is not installed. It refuses data in which authentication is enabled. */
public final class AbsentAuthStore implements AuthStore, AuthState {
    private static final byte[] ENABLED = "authEnabled".getBytes(UTF_8);
    private static final byte[] REVISION = "authRevision".getBytes(UTF_8);

    private volatile long revision = 1;

    private AbsentAuthStore() {}

    public static AuthStore open(StateStore store) throws IOException {
        AbsentAuthStore absent = new AbsentAuthStore();
        absent.reload(store);
        return absent;
    }

    /** The error for a request that manages users or roles. */
    public static MemberException notInstalled() {
        return new MemberException(
                "etcdserver: this member runs without the auth bundle; add the feature auth to etc/features.cfg");
    }

    /** Refuses a database image in which authentication is enabled. */
    public static void refuseEnabled(BackendSnapshot image) throws IOException {
        refuseEnabled(image.get(Bucket.AUTH, ENABLED));
    }

    /** Refuses a store in which authentication is enabled. */
    public static void refuseEnabled(StateStore store) throws IOException {
        refuseEnabled(store.get(Bucket.AUTH, ENABLED));
    }

    private static void refuseEnabled(byte @Nullable [] flag) throws IOException {
        if (Arrays.equals(flag, new byte[] {1})) {
            throw new IOException("authentication is enabled in this cluster, but the bundle dev.quoin.auth is not"
                    + " running; add the feature auth to etc/features.cfg, or start the bundle");
        }
    }

    @Override
    public void reload(StateStore store) throws IOException {
        refuseEnabled(store);
        byte[] stored = store.get(Bucket.AUTH, REVISION);
        revision = stored == null ? 1 : ByteBuffer.wrap(stored).getLong();
    }

    @Override
    public AuthState state() {
        return this;
    }

    @Override
    public String apply(StoreTxn txn, InternalRaftRequest entry, long index, CompatibilityLevel rules)
            throws MemberException {
        throw new MemberException(EtcdError.AUTH_NOT_ENABLED);
    }

    @Override
    public @Nullable Identity identify(String token) {
        return null;
    }

    @Override
    public long issuedAt(String token) {
        return 0;
    }

    @Override
    public boolean signsTokens() {
        return false;
    }

    @Override
    public void verify(String token) {}

    @Override
    public void reloadKeys() {}

    @Override
    public Login login(String user, String password) throws MemberException {
        throw new MemberException(EtcdError.AUTH_NOT_ENABLED);
    }

    @Override
    public String hash(String password) {
        throw new IllegalStateException(notInstalled().text());
    }

    @Override
    public @Nullable AuditLog auditLog() {
        return null;
    }

    @Override
    public void close() {}

    @Override
    public boolean enabled() {
        return false;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public List<String> users() {
        return List.of();
    }

    @Override
    public List<String> roles() {
        return List.of();
    }

    @Override
    public @Nullable List<String> rolesOf(String user) {
        return null;
    }

    @Override
    public @Nullable List<Permission> permissionsOf(String role) {
        return null;
    }

    @Override
    public boolean mayRead(String user, ByteString key, ByteString rangeEnd) {
        return false;
    }

    @Override
    public boolean mayWrite(String user, ByteString key, ByteString rangeEnd) {
        return false;
    }
}
