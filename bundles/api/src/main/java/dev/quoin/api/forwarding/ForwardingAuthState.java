package dev.quoin.api.forwarding;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthState;
import dev.quoin.rpc.authpb.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of an {@link AuthState}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingAuthState implements AuthState {

    /** Creates a wrapper. */
    protected ForwardingAuthState() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract AuthState delegate();

    @Override
    public boolean enabled() {
        return delegate().enabled();
    }

    @Override
    public long revision() {
        return delegate().revision();
    }

    @Override
    public List<String> users() {
        return delegate().users();
    }

    @Override
    public List<String> roles() {
        return delegate().roles();
    }

    @Override
    public @Nullable List<String> rolesOf(String user) {
        return delegate().rolesOf(user);
    }

    @Override
    public @Nullable List<Permission> permissionsOf(String role) {
        return delegate().permissionsOf(role);
    }

    @Override
    public boolean mayRead(String user, ByteString key, ByteString rangeEnd) {
        return delegate().mayRead(user, key, rangeEnd);
    }

    @Override
    public boolean mayWrite(String user, ByteString key, ByteString rangeEnd) {
        return delegate().mayWrite(user, key, rangeEnd);
    }

    @Override
    public long heapBytes() {
        return delegate().heapBytes();
    }
}
