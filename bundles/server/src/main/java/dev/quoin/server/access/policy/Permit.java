package dev.quoin.server.access.policy;

import dev.quoin.api.auth.AuthState;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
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

    /** Why the caller may not go on with something, or null. */
    public @Nullable MemberException refusal(Requirement requirement) {
        AuthState state = authorizer.store().state();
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
