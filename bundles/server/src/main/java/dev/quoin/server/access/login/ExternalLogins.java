package dev.quoin.server.access.login;

import dev.quoin.api.auth.AuthState;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.InternalAuthenticateRequest;
import dev.quoin.server.concurrent.ThreadExecutors;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The callers that authenticators have accepted, for one run of the member. Any thread; never blocks.
 *
 * <p>A bearer token stays the client's token after a login, and each member checks it for itself. It is never exchanged for one of
 * etcd's, which an etcd member would honour beyond its expiry. A name and password become a {@linkplain Sessions session}. The expiry,
 * the authenticator's presence, the user's existence and its root role are checked at each use.
 *
 * <p>An authenticator sees no correct etcd password, no simple token, and no JWT that has the claims {@code username}
 * and {@code revision} and lacks {@code iss}. A user who also has a password therefore costs a bcrypt run at each
 * login.
 *
 * <p>A login expires by the clock of the member that is called. Watch streams, {@code Observe}, and a waiting
 * {@code Lock} or {@code Campaign} then end with {@code UNAVAILABLE}, and a keep-alive stream ends at its next renewal.
 * A request that waits for a filter past the expiry is refused. Streams also end when their user is
 * deleted, and within about a minute when no authenticator accepts their bearer token any more. While an authenticator
 * fails, starts or waits for a service, open watches go on until their login expires.
 *
 * <p>A follower forwards {@code member promote}
 * with the caller's token, so the leader must accept that token too.
 */
public final class ExternalLogins implements AutoCloseable {
    static final int WAITING_MAX = 10_000;
    static final long RECHECK_MILLIS = 60_000;

    /** Open streams start no check while this many are under way, which leaves the authenticators' queues to requests. */
    static final int STREAM_CHECKS_MAX = 100;

    private static final Logger LOG = LoggerFactory.getLogger(ExternalLogins.class);

    private final Authenticators authenticators;
    private final boolean allowRoot;
    private final LongSupplier wallMillis;
    private final PasswordlessUsers passwordless = new PasswordlessUsers();
    private final GrantCache bearers;
    private final GrantCache sessions;

    /**
     * The grants of open streams, which go on when a full cache drops their tokens. A stream holds its {@link Caller}, so there is at
     * most one entry for each stream, and the garbage collector removes it afterwards. Guarded by itself.
     */
    private final Map<Caller, GrantCache.Entry> streams = new WeakHashMap<>();

    /** The requests with one token share one check. */
    private final Map<String, CompletableFuture<Optional<Grant>>> checking = new ConcurrentHashMap<>();

    private final AtomicInteger waiting = new AtomicInteger();

    public ExternalLogins(
            Authenticators authenticators, boolean allowRoot, LongSupplier wallMillis, MemoryBudget budget) {
        this.authenticators = authenticators;
        this.allowRoot = allowRoot;
        this.wallMillis = wallMillis;
        this.bearers = new GrantCache(budget);
        this.sessions = new GrantCache(budget);
    }

    /** For applying entries without clients: it has no authenticator, and every session has expired. */
    public static ExternalLogins none() {
        return new ExternalLogins(
                new Authenticators(new ThreadExecutors()), false, () -> Long.MAX_VALUE, MemoryBudget.PROCESS);
    }

    /** The users that credentials may name. */
    public PasswordlessUsers passwordless() {
        return passwordless;
    }

    public boolean hasAuthenticators() {
        return !authenticators.isEmpty();
    }

    /** The owner of a token that an authenticator has accepted and that is valid in this state; otherwise null. */
    public @Nullable Identity identify(AuthState state, String token) {
        GrantCache.Entry known = find(token);
        return known != null && refusal(state, known.grant()) == null
                ? new Identity(known.grant().user(), state.revision())
                : null;
    }

    /** Whether the token is a session's, or one that an authenticator has accepted. */
    public boolean isExternal(String token) {
        return Sessions.isToken(token) || find(token) != null;
    }

    /** Whether the token has not expired, and the authenticator that accepted it is absent and may be back soon. */
    public boolean awaitsAuthenticator(String token) {
        GrantCache.Entry known = find(token);
        return known != null
                && wallMillis.getAsLong() < known.grant().expiresMillis()
                && !authenticators.hasSourceOf(known.grant())
                && authenticators.anyExpected();
    }

    /** Runs {@code retry} once an authenticator that has just left is back or overdue. Otherwise it fails the reply. */
    public void awaitAuthenticator(Reply<?> reply, Runnable retry) {
        if (enter(reply)) {
            CompletableFuture<Optional<Grant>> back = new CompletableFuture<>();
            whenAnswered(back, reply, none -> retry.run());
            if (!authenticators.hold(() -> back.complete(Optional.empty()))) {
                back.completeExceptionally(Authenticators.notStarted());
            }
        }
    }

    /** The subject that an authenticator gave for a token, or the empty string. */
    public String subject(String token) {
        GrantCache.Entry known = token.isEmpty() ? null : find(token);
        return known == null ? "" : known.grant().subject();
    }

    /**
     * How long the streams of a token may go on, if the auth store does not know it. Those of etcd's own tokens outlast them.
     * A bearer token that is due for a check is checked in the background, and has no time left once it is declined.
     */
    public long millisLeft(AuthState state, Caller caller, String token) {
        GrantCache.Entry known = findForStream(caller, token);
        if (known == null) {
            return TokenForms.isEtcds(token) ? Long.MAX_VALUE : 0;
        }
        long left = known.grant().expiresMillis() - wallMillis.getAsLong();
        if (left <= 0 || userRefusal(state, known.grant()) != null) {
            return 0;
        }
        if (hasAuthenticators() && !Sessions.isToken(token) && isDue(known) && checking.size() < STREAM_CHECKS_MAX) {
            check(state, token, answer -> {
                var unused = answer.thenAccept(grant -> updateStream(caller, grant));
            });
        }
        return left;
    }

    private GrantCache.@Nullable Entry findForStream(Caller caller, String token) {
        GrantCache.Entry cached = find(token);
        synchronized (streams) {
            // The key is replaced too, because it may be the equal caller of a stream that has ended.
            GrantCache.Entry earlier = streams.remove(caller);
            GrantCache.Entry known = cached == null ? earlier : cached;
            if (known != null) {
                streams.put(caller, known);
            }
            return known;
        }
    }

    private void updateStream(Caller caller, Optional<Grant> checked) {
        synchronized (streams) {
            if (checked.isPresent()) {
                streams.put(caller, new GrantCache.Entry(checked.get(), wallMillis.getAsLong()));
            } else {
                streams.remove(caller);
            }
        }
    }

    /** Whether a request with this token, which the auth store does not know, must pass {@link #checkToken} first. */
    public boolean needsCheck(String token) {
        GrantCache.Entry known = bearers.get(token);
        return known == null ? TokenForms.isBearer(token) : isDue(known);
    }

    private boolean isDue(GrantCache.Entry known) {
        long now = wallMillis.getAsLong();
        return now >= known.grant().expiresMillis()
                || Math.abs(now - known.storedMillis()) >= RECHECK_MILLIS
                || !authenticators.hasSourceOf(known.grant());
    }

    /** Asks the authenticators. Runs {@code checked} when they have accepted or declined the token, and otherwise fails the reply. */
    public void checkToken(AuthState state, String token, Reply<?> reply, Runnable checked) {
        if (enter(reply)) {
            check(state, token, answer -> whenAnswered(answer, reply, grant -> checked.run()));
        }
    }

    /** A check that fails leaves the token due for another: its requests wait for that one, and its streams go on. */
    private void check(AuthState state, String token, Consumer<CompletableFuture<Optional<Grant>>> subscriber) {
        CompletableFuture<Optional<Grant>> own = new CompletableFuture<>();
        CompletableFuture<Optional<Grant>> shared = checking.putIfAbsent(token, own);
        subscriber.accept(shared == null ? own : shared);
        if (shared != null) {
            return;
        }
        var unused = authenticators.ask(new Credentials(null, token)).whenComplete((grant, failure) -> {
            if (failure == null && grant.isPresent()) {
                bearers.put(token, grant.get(), wallMillis.getAsLong());
                admits(state, grant.get());
            } else if (failure == null) {
                bearers.remove(token);
            }
            checking.remove(token);
            if (failure == null) {
                own.complete(grant);
            } else {
                own.completeExceptionally(failure);
            }
        });
    }

    /** Asks the authenticators about a login. Passes on their answer, or fails the reply if there is none. */
    public void checkLogin(String name, String password, Reply<?> reply, Consumer<Optional<Grant>> checked) {
        if (name.length() > TokenForms.CHARS_MAX || password.length() > TokenForms.CHARS_MAX) {
            checked.accept(Optional.empty());
        } else if (enter(reply)) {
            whenAnswered(authenticators.ask(new Credentials(name, password)), reply, checked);
        }
    }

    /** Whether a grant lets its caller in now. Logs why not, which the client is not told. */
    public boolean admits(AuthState state, Grant grant) {
        String refusal = refusal(state, grant);
        if (refusal != null) {
            LOG.atWarn()
                    .addKeyValue("authenticator", grant.authenticator())
                    .addKeyValue("user", grant.user())
                    .addKeyValue("reason", refusal)
                    .log("refused a user that an authenticator accepted");
        }
        return refusal == null;
    }

    /** Remembers the session of an entry, and returns whether the entry is one. The apply thread. */
    public boolean applySession(InternalAuthenticateRequest entry, long index) {
        Sessions.Session session = Sessions.parse(entry, index);
        if (session != null) {
            sessions.put(session.key(), session.grant(), wallMillis.getAsLong());
        }
        return session != null;
    }

    private GrantCache.@Nullable Entry find(String token) {
        return Sessions.isToken(token) ? sessions.get(Sessions.key(token)) : bearers.get(token);
    }

    private @Nullable String userRefusal(AuthState state, Grant grant) {
        List<String> roles = state.rolesOf(grant.user());
        if (roles == null) {
            return "the user does not exist";
        }
        if (roles.contains(AuthState.ROOT) || grant.user().equals(AuthState.ROOT)) {
            return allowRoot
                    ? null
                    : "the user is root or has the root role, and --authenticator-allow-root is not set";
        }
        // A user that callers share was named by the authenticator's settings, and not by the issuer.
        return grant.subject().isEmpty() && !passwordless.contains(grant.user())
                ? "the user has a password; delete it, and add it again with --no-password"
                : null;
    }

    private @Nullable String refusal(AuthState state, Grant grant) {
        String ofUser = userRefusal(state, grant);
        if (ofUser != null) {
            return ofUser;
        }
        if (wallMillis.getAsLong() >= grant.expiresMillis()) {
            return "the login has expired";
        }
        return authenticators.hasSourceOf(grant) ? null : "the authenticator has stopped";
    }

    /** Counts a waiting request, or fails it if there are too many. */
    private boolean enter(Reply<?> reply) {
        if (waiting.incrementAndGet() <= WAITING_MAX) {
            return true;
        }
        waiting.decrementAndGet();
        reply.failed(AuthenticatorRunner.overflow());
        return false;
    }

    private void whenAnswered(
            CompletableFuture<Optional<Grant>> answer, Reply<?> reply, Consumer<Optional<Grant>> next) {
        var unused = answer.whenComplete((grant, failure) -> waiting.decrementAndGet())
                .thenAccept(next)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        reply.failed(forClient(failure));
                    }
                });
    }

    private static MemberException forClient(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof MemberException refusal) {
            return refusal;
        }
        LOG.atError().setCause(cause).log("failed to serve a request");
        return new MemberException(EtcdError.Code.INTERNAL, "etcdserver: request failed; see the member's log");
    }

    @Override
    public void close() {
        bearers.clear();
        sessions.clear();
    }
}
