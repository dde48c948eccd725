package dev.quoin.server.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.api.auth.AuditLog;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.PinnedImage;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import dev.quoin.server.access.filter.ClientRequest;
import dev.quoin.server.access.filter.FilterChain;
import dev.quoin.server.access.login.ExternalLogins;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.access.policy.Permit;
import dev.quoin.server.access.policy.Requirement;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.proposal.ReadIndexes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a request through if the {@link Authorizer} permits it. Any thread; never blocks.
 *
 * <p>A permitted request goes on at once, on the caller's thread. A refusal may only mean that this member lags or has not seen
 * the token yet, so the filter first verifies a signed token, catches up with the leader, and asks again. A read is checked once
 * more before its response leaves if permissions have changed meanwhile; a write is checked again when it is applied.
 *
 * <p>A token that is none of etcd's waits for the authenticators, unless they have accepted it recently.
 *
 * <p>While request filters are registered, a permitted request passes them first, and goes on from their threads.
 *
 * <p>A refused request writes no log entry. A watch stream confirms only its first denial after each change of users or
 * roles with the leader. Its further denials rest on this member's own state, as in etcd.
 */
public final class AuthorizationFilter implements AutoCloseable {
    private static final int VERIFICATIONS_WAITING_MAX = 10_000;
    private static final List<String> DENIALS =
            List.of(EtcdError.USER_EMPTY.text(), EtcdError.PERMISSION_DENIED.text());

    private final Authorizer authorizer;
    private final AuthStore store;
    private final ExternalLogins logins;
    private final ReadIndexes reads;
    private final LongSupplier appliedIndex;
    private final FilterChain filters;
    private final FilterSettings settings;
    private final MemberExecutors.Pool verifier;
    private final AtomicBoolean reloading = new AtomicBoolean();
    private final Counter refusals;
    private volatile boolean closed;

    public AuthorizationFilter(
            Authorizer authorizer,
            ReadIndexes reads,
            LongSupplier appliedIndex,
            FilterChain filters,
            FilterSettings settings,
            MemberExecutors executors,
            Meters meters) {
        this.authorizer = authorizer;
        this.store = authorizer.store();
        this.logins = authorizer.logins();
        this.reads = reads;
        this.appliedIndex = appliedIndex;
        this.filters = filters;
        this.settings = settings;
        this.verifier = executors.pool("quoin-jwt", 1, VERIFICATIONS_WAITING_MAX);
        this.refusals = meters.counter(
                "quoin_auth_refused_requests_total",
                "The total number of requests refused for lack of valid credentials or permissions.");
        meters.gauge(
                "etcd_debugging_auth_revision",
                "The current revision of auth store.",
                () -> store.state().revision());
    }

    /** Passes a reply to {@code serve} if the call is permitted, and fails the reply otherwise. */
    public <T> void admit(Call call, Reply<T> reply, Consumer<Reply<T>> serve) {
        afterAuthenticators(call.caller(), reply, () -> authorize(call, reply, serve));
    }

    private void afterAuthenticators(Caller caller, Reply<?> reply, Runnable next) {
        if (needsAuthenticator(caller)) {
            logins.checkToken(store.state(), Authorizer.token(caller), reply, next);
        } else {
            next.run();
        }
    }

    private boolean needsAuthenticator(Caller caller) {
        if (!logins.hasAuthenticators()
                || caller.token().isEmpty()
                || !store.state().enabled()) {
            return false;
        }
        String token = Authorizer.token(caller);
        return store.identify(token) == null && logins.needsCheck(token);
    }

    private <T> void authorize(Call call, Reply<T> reply, Consumer<Reply<T>> serve) {
        AuthState state = store.state();
        Caller caller = call.caller();
        if (!state.enabled() && tokenIsAhead(caller)) {
            // Authentication may have been enabled by entries that this member has yet to apply.
            whenCaughtUp(call, failure -> decide(call, reply, serve));
        } else if (refusal(state, call) == null) {
            if (state.enabled() && needsCurrentRights(call)) {
                catchUp(call, reply, serve);
            } else {
                permitted(call, state, reply, serve);
            }
        } else if (!unverified(caller)) {
            catchUp(call, reply, serve);
        } else if (!verifier.execute(() -> verify(call, reply, serve), reply::failed)) {
            reply.failed(new MemberException(closed ? EtcdError.STOPPED : EtcdError.TOO_MANY_REQUESTS));
        }
    }

    /**
     * Whether the check at apply may overlook that the caller has lost its password or its right. A member that lags does not know
     * of that yet, so it catches up with the leader before it proposes such a call.
     */
    private boolean needsCurrentRights(Call call) {
        return !call.caller().isLocal()
                && (call.administers() || (call.writesOnlyNested() && authorizer.rules() == CompatibilityLevel.V3_4));
    }

    /** Why the call is refused in this member's current auth state, or null. Does not catch up with the leader. */
    public @Nullable MemberException refusal(Call call) {
        return refusal(store.state(), call);
    }

    private @Nullable MemberException refusal(AuthState state, Call call) {
        MemberException refusal = authorizer.refusal(state, call.caller(), call.requirement());
        return refusal == null && settings.needRoot(state, call)
                ? authorizer.refusal(state, call.caller(), Requirement.ROOT)
                : refusal;
    }

    /** Why a read that was admitted in a state is refused now, or null. Records the refusal. */
    @Nullable
    MemberException recheck(Call call, AuthState admitted) {
        AuthState now = store.state();
        MemberException refusal = now == admitted ? null : refusal(now, call);
        return refusal == null ? null : refused(call, refusal);
    }

    /** Refuses a response that lists a key which the caller may not read. The leader may know more keys than this member. */
    public Reply<LeaseTimeToLiveResponse> readableKeys(Call call, Reply<LeaseTimeToLiveResponse> reply) {
        return new FilteredReply<>(reply) {
            @Override
            protected @Nullable MemberException succeeded(@Nullable LeaseTimeToLiveResponse response) {
                List<ByteString> keys = Objects.requireNonNull(response).getKeysList();
                MemberException refusal =
                        authorizer.refusal(store.state(), call.caller(), access -> access.readEach(keys));
                return refusal == null ? null : refused(call, refusal);
            }
        };
    }

    /** See {@link Authorizer#permit}. */
    public Permit permit(Caller caller) {
        return authorizer.permit(caller);
    }

    /** Breaks off the download of a snapshot when its caller loses the right to it. */
    public Reply<PinnedImage> whilePermitted(Call call, Reply<PinnedImage> reply) {
        return LongResponse.begin(permit(call.caller()), call.requirement()).of(reply);
    }

    /** Records a refusal. The denial of a health check is the answer that its caller has asked for, but a bad token is always recorded. */
    private MemberException refused(Call call, MemberException refusal) {
        if (call.isHealthCheck() && DENIALS.contains(refusal.text())) {
            return refusal;
        }
        countRefusal();
        audit(authorizer.identity(call.caller()).user(), subject(call), call.method(), call.request(), refusal.text());
        return refusal;
    }

    public void countRefusal() {
        refusals.increment();
    }

    private String subject(Call call) {
        return logins.subject(Authorizer.token(call.caller()));
    }

    private void audit(String user, String subject, String method, @Nullable Message request, String error) {
        AuditLog log = store.auditLog();
        if (log != null) {
            log.add(user, subject, method, request == null ? "" : AuditTargets.of(request), error);
        }
    }

    /** Looks for new signing keys in the background; to be called every second or so. */
    public void reloadKeys() {
        if (reloading.compareAndSet(false, true)) {
            Runnable reload = () -> {
                reloading.set(false);
                store.reloadKeys();
            };
            if (!verifier.execute(reload)) {
                reloading.set(false);
            }
        }
    }

    /** From 3.5 on, a token names the entry before its login, so an unknown one may come from the next entry. */
    private boolean tokenIsAhead(Caller caller) {
        if (caller.token().isEmpty()) {
            return false;
        }
        String token = Authorizer.token(caller);
        long named = store.issuedAt(token);
        long applied = appliedIndex.getAsLong();
        return named > applied || (named > 0 && named == applied && store.identify(token) == null);
    }

    private boolean unverified(Caller caller) {
        String token = Authorizer.token(caller);
        return store.signsTokens() && !token.isEmpty() && store.identify(token) == null && !logins.isExternal(token);
    }

    private <T> void verify(Call call, Reply<T> reply, Consumer<Reply<T>> serve) {
        if (closed) {
            reply.failed(new MemberException(EtcdError.STOPPED));
            return;
        }
        store.verify(Authorizer.token(call.caller()));
        if (unverified(call.caller()) || (refusal(call) == null && !needsCurrentRights(call))) {
            decide(call, reply, serve);
        } else {
            catchUp(call, reply, serve);
        }
    }

    private <T> void catchUp(Call call, Reply<T> reply, Consumer<Reply<T>> serve) {
        if (!call.kind().linearizable() && !tokenIsAhead(call.caller())) {
            decide(call, reply, serve);
            return;
        }
        whenCaughtUp(call, failure -> {
            if (failure != null && call.kind().linearizable()) {
                reply.failed(failure);
            } else {
                decide(call, reply, serve);
            }
        });
    }

    /**
     * A watch stream creates one watcher at a time, so a read index for each refusal would delay all the watchers behind it. A
     * stream therefore catches up once for each auth revision. Its further refusals rest on this member's state, as all of etcd's do.
     */
    private void whenCaughtUp(Call call, Consumer<@Nullable MemberException> next) {
        CountedWatchStream stream = call.stream();
        if (stream != null && stream.hasCaughtUp(call.caller(), store.state().revision())) {
            next.accept(null);
            return;
        }
        reads.whenLinearizable(failure -> {
            if (stream != null && failure == null) {
                stream.caughtUp(call.caller(), store.state().revision());
            }
            next.accept(failure);
        });
    }

    private <T> void decide(Call call, Reply<T> reply, Consumer<Reply<T>> serve) {
        AuthState state = store.state();
        MemberException refusal = refusal(state, call);
        if (refusal == null) {
            permitted(call, state, reply, serve);
        } else if (logins.awaitsAuthenticator(Authorizer.token(call.caller()))) {
            logins.awaitAuthenticator(reply, () -> admit(call, reply, serve));
        } else {
            reply.failed(refused(call, refusal));
        }
    }

    private <T> void permitted(Call call, AuthState state, Reply<T> reply, Consumer<Reply<T>> serve) {
        Reply<T> checked = checked(call, state, reply);
        CountedWatchStream stream = call.stream();
        int watchers = stream == null
                ? 0
                : stream.reserve(authorizer.identity(call.caller()).user());
        ClientRequest request = filters.isEmpty() ? null : forFilters(call, state, watchers);
        if (request == null) {
            serve.accept(checked);
            return;
        }
        boolean external = !call.caller().token().isEmpty() && logins.isExternal(Authorizer.token(call.caller()));
        Runnable passed = () -> {
            MemberException refusal = external ? endedLogin(call, request.user()) : null;
            if (refusal == null && store.state() != state) {
                // Not every write is checked in full when it is applied.
                refusal = refusal(call);
            }
            if (refusal == null) {
                serve.accept(checked);
            } else {
                reply.failed(refused(call, refusal));
            }
        };
        filters.check(request, checked, external ? () -> afterAuthenticators(call.caller(), reply, passed) : passed);
    }

    /**
     * The refusal of a call whose login by an authenticator has ended while the filters held it, or null. A watcher's is {@code
     * UNAVAILABLE}, so that its client logs in again and resumes it.
     */
    private @Nullable MemberException endedLogin(Call call, String filteredUser) {
        String user = authorizer.identity(call.caller()).user();
        if (!store.state().enabled() || (!user.isEmpty() && user.equals(filteredUser))) {
            return null;
        }
        return call.method().equals("Watch")
                ? Permit.loginExpired()
                : new MemberException(EtcdError.INVALID_AUTH_TOKEN);
    }

    /** The request as filters see it. Null if it bypasses them: a local call, or one that concerns only exempt keys. */
    private @Nullable ClientRequest forFilters(Call call, AuthState state, int watchers) {
        Message request = call.request();
        if (request == null || call.caller().isLocal()) {
            return null;
        }
        String user = authorizer.identity(call.caller()).user();
        List<String> roles = state.rolesOf(user);
        boolean root = !state.enabled() || (roles != null && roles.contains(AuthState.ROOT));
        return filters.exemptKeys().cover(request, root)
                ? null
                : new ClientRequest(call.method(), request, user, root, watchers);
    }

    private <T> Reply<T> checked(Call call, AuthState admitted, Reply<T> reply) {
        if (call.kind().reads()) {
            return new RecheckedRead<>(this, call, admitted, reply);
        }
        return store.auditLog() == null ? reply : new Audited<>(call, reply);
    }

    @Override
    public void close() {
        closed = true;
        verifier.close();
    }

    private final class Audited<T> extends FilteredReply<T> {
        private final Call call;

        /** Taken first, because the request may end the caller's own token. */
        private final String user;

        private final String subject;

        Audited(Call call, Reply<T> reply) {
            super(reply);
            this.call = call;
            this.subject = subject(call);
            this.user = authorizer.identity(call.caller()).user();
        }

        @Override
        protected @Nullable MemberException succeeded(@Nullable T response) {
            audit(user, subject, call.method(), call.request(), "");
            return null;
        }

        @Override
        protected MemberException failure(MemberException failure) {
            audit(user, subject, call.method(), call.request(), failure.text());
            return failure;
        }
    }
}
