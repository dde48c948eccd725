package dev.quoin.server.access.login;

import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.concurrent.MemberExecutors;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls one authenticator on threads of its own, with a time limit. Any thread.
 *
 * <p>Time is counted in ticks of a timer, so that a pause of the whole process makes no call late.
 */
final class AuthenticatorRunner implements AutoCloseable {
    static final int THREADS = 8;
    static final int WAITING_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(AuthenticatorRunner.class);
    private static final long TICK_MILLIS = 250;
    private static final int TICKS_MAX = 20;
    private static final int WARNING_TICKS_MIN = 20;
    private static final int LOGGED_FRAMES_MAX = 5;
    private static final int SUBJECT_CHARS_MAX = 1_024;
    private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

    final long serviceId;
    final String name;
    final CallCounter calls;

    private final Authenticator authenticator;
    private final MemberExecutors.Pool pool;
    private final MemberExecutors.Timer timer;

    /** The unanswered calls. The pool's queue holds only their keys, so that a call that has timed out keeps no credentials. */
    private final Map<Call, Credentials> open = new ConcurrentHashMap<>();

    private final Set<Call> running = ConcurrentHashMap.newKeySet();
    private final AtomicLong ticks = new AtomicLong();
    private volatile long warnedAt = -WARNING_TICKS_MIN;
    private volatile boolean closed;

    private record Call(CompletableFuture<Optional<Grant>> answer, long lastTick) {}

    AuthenticatorRunner(Authenticator authenticator, String bundle, long serviceId, MemberExecutors executors) {
        this.calls = new CallCounter(CallCounter.Kind.AUTHENTICATOR, bundle);
        this.authenticator = authenticator;
        this.serviceId = serviceId;
        // The rest of a lambda's name differs between members.
        this.name = authenticator.getClass().getName().replaceFirst("\\$\\$.*", "");
        this.pool = executors.pool("quoin-authenticator", THREADS, WAITING_MAX);
        this.timer = executors.timer("quoin-authenticator-timer");
        timer.every(TICK_MILLIS, this::failLateCalls);
    }

    /** Completes with empty if the authenticator declines, and fails with a {@link MemberException} if it gives no answer. */
    CompletableFuture<Optional<Grant>> ask(Credentials credentials) {
        Call call = new Call(new CompletableFuture<>(), ticks.get() + TICKS_MAX);
        open.put(call, credentials);
        if (closed) {
            fail(call, unavailable("has stopped"));
        } else if (allThreadsHang()) {
            calls.failed("it did not answer in time");
            fail(call, unavailable("did not answer in time"));
        } else if (!pool.execute(() -> run(call))) {
            fail(call, closed ? unavailable("has stopped") : overflow());
        }
        return call.answer;
    }

    private boolean allThreadsHang() {
        return running.stream().filter(call -> call.answer.isDone()).count() >= THREADS;
    }

    private void run(Call call) {
        Credentials credentials = open.get(call);
        if (credentials == null) {
            return;
        }
        SafeCaller.run(() -> answer(call, check(call, credentials)), failure -> {
            calls.failed(failure);
            warn("an authenticator failed", failure);
            fail(call, unavailable("failed; see the member's log"));
        });
    }

    private void answer(Call call, Optional<Grant> grant) {
        if (open.remove(call) != null) {
            call.answer.complete(grant);
        }
    }

    private Optional<Grant> check(Call call, Credentials credentials) throws IOException {
        running.add(call);
        calls.count();
        calls.enter();
        try {
            Optional<Authentication> bearer = TokenForms.isBearer(credentials.secret())
                    ? authenticator.checkToken(credentials.secret())
                    : Optional.empty();
            String login = credentials.name();
            return bearer.isPresent() || login == null
                    ? bearer.map(accepted -> grant(accepted, serviceId))
                    : authenticator
                            .checkPassword(login, credentials.secret())
                            .map(accepted -> grant(accepted, Grant.SESSION));
        } finally {
            running.remove(call);
            calls.leave();
            // The request is served on this thread, and an interrupt would close the backend's files.
            Thread.interrupted();
        }
    }

    private Grant grant(Authentication accepted, long service) {
        Instant expires = accepted.expires().isAfter(LATEST) ? LATEST : accepted.expires();
        String subject =
                accepted.subject().substring(0, Math.min(accepted.subject().length(), SUBJECT_CHARS_MAX));
        return new Grant(
                accepted.user(), subject, expires.isBefore(Instant.EPOCH) ? 0 : expires.toEpochMilli(), name, service);
    }

    private void failLateCalls() {
        long now = ticks.incrementAndGet();
        for (Call call : open.keySet()) {
            if (call.lastTick < now) {
                // A call that has only waited may have done so for the requests that these threads also serve.
                if (running.contains(call)) {
                    calls.failed("it did not answer in time");
                }
                warn("an authenticator is too slow", null);
                fail(call, unavailable("did not answer in time"));
            }
        }
    }

    private void fail(Call call, MemberException failure) {
        if (open.remove(call) != null) {
            call.answer.completeExceptionally(failure);
        }
    }

    /** Not etcd's {@code too many requests}: on its code and on its text, clients give up the watches that they are resuming. */
    static MemberException overflow() {
        return new MemberException(EtcdError.Code.UNAVAILABLE, "etcdserver: too many requests wait for authenticators");
    }

    private MemberException unavailable(String reason) {
        return new MemberException(EtcdError.Code.UNAVAILABLE, "etcdserver: authenticator " + name + " " + reason);
    }

    /** A broken authenticator fails with every call, and must not fill the log. An exception's message may quote credentials. */
    private void warn(String message, @Nullable Throwable cause) {
        long now = ticks.get();
        if (now - warnedAt < WARNING_TICKS_MIN) {
            return;
        }
        warnedAt = now;
        var line = LOG.atWarn().addKeyValue("authenticator", name);
        if (cause != null) {
            var frames = Arrays.stream(cause.getStackTrace()).limit(LOGGED_FRAMES_MAX);
            line = line.addKeyValue("error", cause.getClass().getName())
                    .addKeyValue("at", frames.toList().toString());
        }
        line.log(message);
    }

    /** Fails the unanswered calls, and waits a bounded time for the threads. */
    @Override
    public void close() {
        closed = true;
        failOpenCalls();
        pool.close();
        timer.close();
        failOpenCalls();
    }

    private void failOpenCalls() {
        open.keySet().forEach(call -> fail(call, unavailable("has stopped")));
    }
}
