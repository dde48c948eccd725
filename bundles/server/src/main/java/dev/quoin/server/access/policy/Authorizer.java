package dev.quoin.server.access.policy;

import dev.quoin.api.auth.AuthState;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.access.login.ExternalLogins;
import dev.quoin.server.access.login.Logouts;
import dev.quoin.server.access.policy.Access.Scope;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one place that decides whether a caller may do something. Any thread.
 *
 * <p>A request is checked in full before it is served or proposed. Its log entry carries the user and the auth revision, and
 * every member checks it again when applying it. That second check must give the result that etcd members of the cluster's
 * version reach, so it leaves out what they leave out.
 */
public final class Authorizer {
    private static final String BEARER = "Bearer ";

    private final AuthStore store;
    private final ExternalLogins logins;
    private final Supplier<Lessor> lessor;
    private final boolean clientCertAuth;
    private final Predicate<CompatibilityLevel> appliesFrom;
    private final Withdrawals withdrawals;
    private final Logouts logouts = new Logouts();

    /** Without authenticators. */
    public Authorizer(
            AuthStore store,
            Supplier<Lessor> lessor,
            boolean clientCertAuth,
            Predicate<CompatibilityLevel> appliesFrom) {
        this(store, ExternalLogins.none(), lessor, clientCertAuth, appliesFrom);
    }

    /**
     * @param clientCertAuth whether a client certificate's common name is used as the user name
     * @param appliesFrom whether the cluster's version is at least a level
     */
    public Authorizer(
            AuthStore store,
            ExternalLogins logins,
            Supplier<Lessor> lessor,
            boolean clientCertAuth,
            Predicate<CompatibilityLevel> appliesFrom) {
        this.store = store;
        this.logins = logins;
        this.lessor = lessor;
        this.clientCertAuth = clientCertAuth;
        this.appliesFrom = appliesFrom;
        this.withdrawals = new Withdrawals(store.state().revision());
    }

    public AuthStore store() {
        return store;
    }

    public ExternalLogins logins() {
        return logins;
    }

    public Withdrawals withdrawals() {
        return withdrawals;
    }

    public Logouts logouts() {
        return logouts;
    }

    /** For a call that goes on after it has been permitted. */
    public Permit permit(Caller caller) {
        return new Permit(this, caller);
    }

    /** See {@link AuthStore#apply}. The apply thread. */
    public String apply(StoreTxn txn, InternalRaftRequest entry, long index) throws MemberException {
        if (entry.hasAuthenticate() && logouts.apply(txn, entry.getAuthenticate())) {
            withdrawals.applied(entry, store.state());
            return "";
        }
        String token = store.apply(txn, entry, index, rules());
        if (entry.hasAuthUserDelete()) {
            logouts.forget(txn, entry.getAuthUserDelete().getName());
        }
        if (!entry.hasAuthenticate()) {
            logins.passwordless().applied(entry);
            withdrawals.applied(entry, store.state());
        }
        return token;
    }

    /** Reads the logouts of the member's earlier runs, before it applies an entry. */
    public void loadLogouts(StateStore stored) throws IOException {
        logouts.load(stored, store.state().users());
    }

    /** Takes the users and roles of a snapshot's store, before that replaces the former one. The apply thread. */
    public void reload(StateStore former, StateStore next) throws IOException {
        AuthState before = store.state();
        logins.passwordless().load(next);
        store.reload(next);
        logouts.moveTo(next, store.state().users());
        withdrawals.reloaded(before, store.state(), former, next);
    }

    /** Whether the auth bundle is installed. */
    public boolean installed() {
        return !(store instanceof AbsentAuthStore);
    }

    /** The version whose auth rules apply to entries: 3.4, 3.5 (also for 3.6) or 3.7. */
    public CompatibilityLevel rules() {
        if (appliesFrom.test(CompatibilityLevel.V3_7)) {
            return CompatibilityLevel.V3_7;
        }
        return appliesFrom.test(CompatibilityLevel.V3_5) ? CompatibilityLevel.V3_5 : CompatibilityLevel.V3_4;
    }

    /** The caller's token without its optional scheme. */
    public static String token(Caller caller) {
        String given = caller.token();
        return given.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? given.substring(BEARER.length()).stripLeading()
                : given;
    }

    /** Who the caller is; {@link Identity#NONE} while authentication is disabled, and for an invalid token. */
    public Identity identity(Caller caller) {
        AuthState state = store.state();
        return state.enabled() ? Objects.requireNonNullElse(identify(state, caller), Identity.NONE) : Identity.NONE;
    }

    /** See {@code Member.loginMillisLeft}. */
    public long loginMillisLeft(Caller caller) {
        boolean unlimited =
                caller.token().isEmpty() || !store.state().enabled() || store.identify(token(caller)) != null;
        return unlimited ? Long.MAX_VALUE : logins.millisLeft(store.state(), caller, token(caller));
    }

    /**
     * The identity for an entry that revokes a lease. If users or roles change before the entry is applied, etcd 3.4 refuses
     * root's revocation and later versions carry it out. For root this returns the highest possible auth revision, which makes
     * members of all versions agree. Each member still checks the user's roles as they are then. {@link Access#revokeLease}
     * refuses a token that is old already.
     */
    public Identity revoker(Caller caller) {
        Identity identity = identity(caller);
        List<String> roles = store.state().rolesOf(identity.user());
        boolean root = roles != null && roles.contains(AuthState.ROOT);
        return root ? new Identity(identity.user(), Long.MAX_VALUE) : identity;
    }

    /** Why the caller is refused in this state, or null. */
    public @Nullable MemberException refusal(AuthState state, Caller caller, Requirement requirement) {
        if (!state.enabled()) {
            return null;
        }
        Identity identity = identify(state, caller);
        return identity == null
                ? new MemberException(EtcdError.INVALID_AUTH_TOKEN)
                : refusal(state, identity, requirement);
    }

    @Nullable
    MemberException refusal(AuthState state, Identity identity, Requirement requirement) {
        return refusal(new Access(state, identity, lessor.get(), Scope.FULL, rules()), requirement);
    }

    /** Why a committed entry is not applied, or null. The apply thread. */
    public @Nullable MemberException refusalAtApply(InternalRaftRequest entry) {
        AuthState state = store.state();
        if (!state.enabled()) {
            return null;
        }
        Scope scope = Scope.FULL;
        if (!entry.hasPut() || entry.getPut().getLease() != 0) {
            scope = switch (rules()) {
                case V3_4 -> Scope.APPLY_3_4;
                case V3_7 -> Scope.FULL;
                default -> Scope.APPLY_3_5;
            };
        }
        return refusal(
                new Access(state, identity(entry), lessor.get(), scope, rules()), access -> check(access, entry));
    }

    /**
     * Why the client of this member must not see a transaction's response, or null. It was permitted when it was proposed, but
     * permissions have changed since, and the check at apply may overlook what it reads. The apply thread.
     */
    public @Nullable MemberException responseRefusal(InternalRaftRequest entry) {
        AuthState state = store.state();
        if (!state.enabled() || !entry.hasTxn() || entry.getHeader().getAuthRevision() == state.revision()) {
            return null;
        }
        return refusal(
                new Access(state, identity(entry), lessor.get(), Scope.READS, rules()),
                access -> access.txn(entry.getTxn()));
    }

    /** Whether an entry changes users or roles, or enables or disables authentication. */
    public static boolean changesAuth(InternalRaftRequest entry) {
        return entry.hasAuthEnable()
                || entry.hasAuthDisable()
                || entry.hasAuthUserAdd()
                || entry.hasAuthUserDelete()
                || entry.hasAuthUserChangePassword()
                || entry.hasAuthUserGrantRole()
                || entry.hasAuthUserRevokeRole()
                || entry.hasAuthRoleAdd()
                || entry.hasAuthRoleDelete()
                || entry.hasAuthRoleGrantPermission()
                || entry.hasAuthRoleRevokePermission();
    }

    private static void check(Access access, InternalRaftRequest entry) throws MemberException {
        if (entry.hasPut()) {
            access.put(entry.getPut());
            access.writeLease(entry.getPut().getLease());
        } else if (entry.hasTxn()) {
            access.txn(entry.getTxn());
        } else if (entry.hasDeleteRange()) {
            access.deleteRange(entry.getDeleteRange());
        } else if (entry.hasRange()) {
            access.read(entry.getRange().getKey(), entry.getRange().getRangeEnd());
        } else if (entry.hasLeaseRevoke()) {
            access.writeLease(entry.getLeaseRevoke().getID());
        } else if (changesAuth(entry)) {
            access.root();
        }
    }

    /** Null for an invalid token. A token takes precedence over a certificate. */
    @Nullable
    Identity identify(AuthState state, Caller caller) {
        if (!caller.token().isEmpty()) {
            String token = token(caller);
            Identity own = store.identify(token);
            // A JWT stays validly signed after its user's password has changed.
            if (own != null && withdrawals.hasEnded(state, own)) {
                return null;
            }
            Identity known = own != null ? own : logins.identify(state, token);
            return known == null || hasLoggedOut(known, caller) ? null : known;
        }
        if (caller.isLocal()) {
            return new Identity(AuthState.ROOT, state.revision());
        }
        boolean named = clientCertAuth && !caller.commonName().isEmpty();
        return named ? new Identity(caller.commonName(), state.revision()) : Identity.NONE;
    }

    /** Whether the user has given up the caller's token. */
    boolean hasLoggedOut(Identity login, Caller caller) {
        return logouts.contains(login.user(), token(caller));
    }

    private static Identity identity(InternalRaftRequest entry) {
        return new Identity(entry.getHeader().getUsername(), entry.getHeader().getAuthRevision());
    }

    private static @Nullable MemberException refusal(Access access, Requirement requirement) {
        try {
            requirement.check(access);
            return null;
        } catch (MemberException e) {
            return e;
        }
    }
}
