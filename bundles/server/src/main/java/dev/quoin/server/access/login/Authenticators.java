package dev.quoin.server.access.login;

import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.server.access.filter.PluginBundles;
import dev.quoin.server.access.filter.PluginId;
import dev.quoin.server.access.filter.PluginTracker;
import dev.quoin.server.access.filter.Selection;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.Repeater;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registered authenticators, in the order of their ranking. It outlasts restarts of the member. Any thread.
 *
 * <p>While one is absent and expected, its callers wait for a while and then get {@code UNAVAILABLE}, because clients give up their
 * watches and logins on a refusal. They do not wait for one that has never started: it may need a serving member in order to start.
 *
 * <p>A starting member expects only an authenticator that a component declares as its service. The users of one that is
 * registered by code are refused until it is registered.
 */
public final class Authenticators extends PluginTracker<AuthenticatorRunner> {
    /** For how long after an authenticator has left its callers wait for its return. */
    static final long HOLD_MILLIS = 10_000;

    private final MemberExecutors executors;
    private final Repeater ticks;
    private volatile List<AuthenticatorRunner> all = List.of();

    /** Whether any authenticator is registered or expected. */
    private volatile boolean any;

    // Guarded by this.
    private long holdMillisLeft;

    /** The calls that wait for an authenticator to return. {@link ExternalLogins} limits their number. */
    private final List<Runnable> held = new ArrayList<>();

    public Authenticators(MemberExecutors executors) {
        this(executors, new PluginBundles.None());
    }

    public Authenticators(MemberExecutors executors, PluginBundles bundles) {
        super("quoin-absent-authenticators", executors, bundles);
        this.executors = executors;
        this.ticks = new Repeater(executors, "quoin-held-logins", REVIEW_MILLIS, this::tick);
    }

    /** Adds an authenticator with the properties of its service, or takes the changed ranking of a known one. */
    public void put(Authenticator authenticator, Map<String, ?> properties) {
        register(
                authenticator,
                properties,
                id -> new AuthenticatorRunner(authenticator, id.bundle(), serviceId(properties), executors));
    }

    /** Removes an authenticator, and fails the calls that wait for it. */
    public void remove(Map<String, ?> properties) {
        unregister(properties).ifPresent(AuthenticatorRunner::close);
    }

    /** A component that is also a filter may have the properties of an idle one. */
    @Override
    protected Selection selection(Map<String, ?> properties) {
        return new Selection(super.selection(properties).ranking(), Set.of(), false, false);
    }

    @Override
    protected void publish() {
        boolean oneHasLeft = registered.size() < all.size();
        if (oneHasLeft && !absent.isEmpty()) {
            holdMillisLeft = HOLD_MILLIS;
            ticks.wake();
        }
        all = registered.values().stream()
                .sorted(Comparator.comparing(one -> one.selection().ranking(), Comparator.reverseOrder()))
                .flatMap(one -> Stream.ofNullable(one.runner()))
                .toList();
        any = !all.isEmpty() || !absent.isEmpty();
    }

    /** Runs {@code retry} later and returns true if an authenticator has just left in order to return. */
    synchronized boolean hold(Runnable retry) {
        return !closed && holdMillisLeft > 0 && held.add(retry);
    }

    /** Releases the held calls once their wait is over, and returns whether it goes on. */
    private boolean tick() {
        List<Runnable> released;
        synchronized (this) {
            holdMillisLeft -= REVIEW_MILLIS;
            if (!closed && holdMillisLeft > 0 && !absent.isEmpty()) {
                return true;
            }
            holdMillisLeft = 0;
            released = List.copyOf(held);
            held.clear();
        }
        released.forEach(Runnable::run);
        return false;
    }

    /** Returns {@code active} or {@code waiting} for each authenticator, by its class or, before it starts, its component. */
    public synchronized Map<String, String> states() {
        Map<String, String> states = new HashMap<>();
        for (Absent<AuthenticatorRunner> one : absent) {
            PluginId id = one.plugin.id();
            AuthenticatorRunner last = one.plugin.runner();
            states.put(last != null ? last.name : id.name().isEmpty() ? id.bundle() : id.name(), "waiting");
        }
        all.forEach(runner -> states.put(runner.name, "active"));
        return states;
    }

    /** Returns the counters of the registered authenticators. */
    public List<CallCounter> counters() {
        return all.stream().map(runner -> runner.calls).toList();
    }

    /** The error for credentials that an expected authenticator may accept. Clients try again after it. */
    public static MemberException notStarted() {
        return new MemberException(EtcdError.Code.UNAVAILABLE, "etcdserver: an authenticator has not started yet");
    }

    /** Whether an authenticator is absent and expected back. */
    synchronized boolean anyExpected() {
        return !absent.isEmpty();
    }

    boolean isEmpty() {
        return !any;
    }

    /** Whether the authenticator that made a grant is registered. */
    boolean hasSourceOf(Grant grant) {
        for (AuthenticatorRunner each : all) {
            boolean made =
                    grant.isSession() ? each.name.equals(grant.authenticator()) : each.serviceId == grant.serviceId();
            if (made) {
                return true;
            }
        }
        return false;
    }

    /** Completes with the first grant. Without one it fails like the first authenticator that failed, or completes with empty. */
    CompletableFuture<Optional<Grant>> ask(Credentials credentials) {
        CompletableFuture<Optional<Grant>> answer = new CompletableFuture<>();
        ask(credentials, answer);
        return answer;
    }

    private void ask(Credentials credentials, CompletableFuture<Optional<Grant>> answer) {
        List<AuthenticatorRunner> asked;
        boolean complete;
        synchronized (this) {
            asked = all;
            complete = absent.isEmpty();
        }
        ask(asked.iterator(), credentials, complete ? null : notStarted(), answer);
    }

    private void ask(
            Iterator<AuthenticatorRunner> rest,
            Credentials credentials,
            @Nullable Throwable failed,
            CompletableFuture<Optional<Grant>> answer) {
        if (rest.hasNext()) {
            var unused = rest.next().ask(credentials).whenComplete((grant, failure) -> {
                if (failure == null && grant.isPresent()) {
                    answer.complete(grant);
                } else {
                    ask(rest, credentials, failed == null ? failure : failed, answer);
                }
            });
        } else if (failed == null) {
            answer.complete(Optional.empty());
        } else if (!hold(() -> ask(credentials, answer))) {
            answer.completeExceptionally(failed);
        }
    }

    @Override
    public void close() {
        super.close();
        ticks.close();
        tick();
    }
}
