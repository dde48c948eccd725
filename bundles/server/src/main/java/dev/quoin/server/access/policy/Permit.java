package dev.quoin.server.access.policy;

import dev.quoin.api.auth.AuthState;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.authpb.Permission;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a call that was permitted may go on after users or roles have changed. One thread at a time.
 *
 * <p>It remembers the caller's user, and judges that user. So the call outlasts a simple token that has expired, and a JWT that a
 * change of somebody else's rights has made old. It does not outlast the user, the password that the caller logged in with, or a logout.
 */
public final class Permit {
    private final Authorizer authorizer;
    private final Caller caller;

    /** Null until the caller has been identified while authentication is enabled. */
    private @Nullable Identity login;

    private boolean byPassword;

    /** The state of the last decision. A stalled call must not keep an old one in memory. */
    private WeakReference<AuthState> seen = new WeakReference<>(null);

    /** The caller's rights in that state, and how often they have differed from those in the one before. */
    private @Nullable Rights rights;

    private long rightsVersion;

    /** All that a decision about keys depends on. Unchanged lists are the same objects, so they are compared at once. */
    private record Rights(
            boolean enabled, String user, @Nullable List<String> roles, List<List<Permission>> permissions) {
        static Rights of(AuthState state, String user) {
            List<String> roles = state.rolesOf(user);
            List<List<Permission>> permissions = Objects.requireNonNullElse(roles, List.<String>of()).stream()
                    .map(role -> Objects.requireNonNullElse(state.permissionsOf(role), List.<Permission>of()))
                    .toList();
            return new Rights(state.enabled(), user, roles, permissions);
        }
    }

    Permit(Authorizer authorizer, Caller caller) {
        this.authorizer = authorizer;
        this.caller = caller;
    }

    /**
     * The error of a stream whose login has ended. It is {@code UNAVAILABLE}, because Go's client then logs in again and resumes its
     * watches if it can. It gives them up on {@code UNAUTHENTICATED}.
     */
    public static MemberException loginExpired() {
        return new MemberException(
                EtcdError.Code.UNAVAILABLE, EtcdError.INVALID_AUTH_TOKEN.text() + ": the login has expired");
    }

    public Withdrawals withdrawals() {
        return authorizer.withdrawals();
    }

    /** Why the caller's credentials no longer count, or null. The first call must follow the call's admission closely. */
    public @Nullable MemberException loginRefusal() {
        AuthState state = authorizer.store().state();
        if (!state.enabled()) {
            return null;
        }
        Identity known = login != null ? login : identify(state);
        if (caller.token().isEmpty()) {
            return known != null
                    ? null
                    : new MemberException(
                            EtcdError.Code.UNAVAILABLE,
                            EtcdError.USER_EMPTY.text() + ": authentication has been enabled");
        }
        boolean ended = known == null
                || state.rolesOf(known.user()) == null
                || authorizer.hasLoggedOut(known, caller)
                || (byPassword && withdrawals().hasEnded(state, known));
        return ended ? loginExpired() : null;
    }

    /** While this number stays the same, every {@link #refusal} of a range of keys since it was returned still holds. */
    public long rightsVersion() {
        currentState();
        return rightsVersion;
    }

    private AuthState currentState() {
        AuthState state = authorizer.store().state();
        if (!seen.refersTo(state)) {
            Identity known = login != null || !state.enabled() ? login : identify(state);
            Rights now = Rights.of(state, known == null ? "" : known.user());
            rightsVersion += now.equals(rights) ? 0 : 1;
            rights = now;
            seen = new WeakReference<>(state);
        }
        return state;
    }

    /** Why the caller may not go on with something, or null. */
    public @Nullable MemberException refusal(Requirement requirement) {
        AuthState state = currentState();
        if (!state.enabled()) {
            return null;
        }
        Identity known = login != null ? login : identify(state);
        return authorizer.refusal(
                state, known == null ? Identity.NONE : new Identity(known.user(), state.revision()), requirement);
    }

    private @Nullable Identity identify(AuthState state) {
        Identity found = authorizer.identify(state, caller);
        if (found != null && !found.user().isEmpty()) {
            login = found;
            byPassword = !caller.token().isEmpty() && !authorizer.logins().isExternal(Authorizer.token(caller));
        }
        return login;
    }
}
