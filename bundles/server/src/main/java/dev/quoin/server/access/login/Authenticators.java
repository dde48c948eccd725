package dev.quoin.server.access.login;

import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.server.access.filter.DeclaredServices;
import dev.quoin.server.access.filter.DeclaredServices.DeclaredComponent;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.Repeater;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registered authenticators, in the order of their ranking. It outlasts restarts of the member. Any thread.
 *
 * <p>One that an update has unregistered keeps its place with a closed runner, until it is back or the update is over. Its callers wait
 * for a while and then get {@code UNAVAILABLE}, because clients give up their watches and logins on a refusal. The same holds while an
 * authenticator's component is declared and not registered: it may need a serving member in order to start.
 */
public final class Authenticators implements AutoCloseable {
    static final long REVIEW_MILLIS = 200;

    /** For how long after an authenticator has left its callers wait for its return. */
    static final long HOLD_MILLIS = 10_000;

    private static final Comparator<Ranked> ORDER =
            Comparator.comparingInt(Ranked::ranking).reversed().thenComparingLong(each -> each.runner.serviceId);

    private final MemberExecutors executors;
    private final BooleanSupplier updating;
    private final DeclaredServices declared;
    private final Repeater reviews;
    private volatile List<Ranked> all = List.of();

    /** Whether any authenticator is registered or expected. */
    private volatile boolean any;

    private volatile boolean closed;

    // Guarded by this.
    private final Set<DeclaredComponent> expected = new HashSet<>();
    private final Set<Long> boundComponents = new HashSet<>();
    private long removals;
    private long holdMillisLeft;

    /** The calls that wait for an authenticator to return. {@link ExternalLogins} limits their number. */
    private final List<Runnable> held = new ArrayList<>();

    private record Ranked(int ranking, AuthenticatorRunner runner, boolean registered) {}

    public Authenticators(MemberExecutors executors) {
        this(executors, () -> false, new DeclaredServices() {});
    }

    /** @param updating whether a bundle is being updated; never called under this object's lock */
    public Authenticators(MemberExecutors executors, BooleanSupplier updating, DeclaredServices declared) {
        this.executors = executors;
        this.updating = updating;
        this.declared = declared;
        this.reviews = new Repeater(executors, "quoin-absent-authenticators", REVIEW_MILLIS, this::review);
    }

    /** Adds an authenticator with the properties of its service, or takes the changed ranking of a known one. */
    public void put(Authenticator authenticator, Map<String, ?> properties) {
        put(authenticator, properties.get("service.bundleid") instanceof Long id ? declared.name(id) : "", properties);
    }

    private synchronized void put(Authenticator authenticator, String bundle, Map<String, ?> properties) {
        long id = serviceId(properties);
        Ranked ranked = new Ranked(
                properties.get("service.ranking") instanceof Integer ranking ? ranking : 0,
                find(id).orElseGet(() -> new AuthenticatorRunner(authenticator, bundle, id, executors)),
                true);
        Stream<Ranked> others =
                without(id).filter(each -> each.registered || !each.runner.name.equals(ranked.runner.name));
        all = Stream.concat(others, Stream.of(ranked)).sorted(ORDER).toList();
        boundComponents.add(componentId(properties));
        expected.removeIf(provider -> provider.component().equals(properties.get("component.name")));
        changed();
    }

    /** Removes an authenticator, and fails the calls that wait for it. */
    public void remove(Map<String, ?> properties) {
        long id = serviceId(properties);
        boolean inUpdate = updating.getAsBoolean();
        Optional<DeclaredComponent> returning = closed ? Optional.empty() : declared.returningProvider(properties);
        Optional<AuthenticatorRunner> gone;
        synchronized (this) {
            gone = find(id);
            all = all.stream()
                    .map(each -> each.runner.serviceId == id ? new Ranked(each.ranking, each.runner, false) : each)
                    .filter(each -> each.registered || inUpdate)
                    .toList();
            boundComponents.remove(componentId(properties));
            returning.ifPresent(expected::add);
            removals++;
            if (inUpdate || returning.isPresent()) {
                holdMillisLeft = HOLD_MILLIS;
            }
            changed();
        }
        gone.ifPresent(AuthenticatorRunner::close);
    }

    /** Expects the authenticators that have not started yet. To be called before the member serves; may block. */
    public void expectDeclared() {
        List<DeclaredComponent> unbound = declared.unboundProviders(bound());
        synchronized (this) {
            expected.addAll(unbound);
            changed();
        }
    }

    /** Forgets the expected authenticators that are not coming. {@link #changed} schedules the next review. */
    private boolean review() {
        List<DeclaredComponent> gone;
        long removalsBefore;
        synchronized (this) {
            gone = new ArrayList<>(expected);
            removalsBefore = removals;
        }
        gone.removeIf(provider -> updating.getAsBoolean() || declared.isPending(provider.bundle(), bound()));
        synchronized (this) {
            if (removals == removalsBefore) {
                gone.forEach(expected::remove);
            }
            holdMillisLeft -= REVIEW_MILLIS;
            changed();
        }
        dropUnregistered();
        takeReleased().forEach(Runnable::run);
        return false;
    }

    /** Runs {@code retry} later and returns true if an authenticator has just left in order to return. */
    synchronized boolean hold(Runnable retry) {
        return !closed && holdMillisLeft > 0 && held.add(retry);
    }

    private synchronized List<Runnable> takeReleased() {
        if (!closed && holdMillisLeft > 0 && isAnyAbsent()) {
            return List.of();
        }
        holdMillisLeft = 0;
        List<Runnable> released = List.copyOf(held);
        held.clear();
        return released;
    }

    private synchronized boolean isAnyAbsent() {
        return !expected.isEmpty() || !all.stream().allMatch(Ranked::registered);
    }

    private synchronized Set<Long> bound() {
        return Set.copyOf(boundComponents);
    }

    private void changed() {
        any = !all.isEmpty() || !expected.isEmpty();
        if (!expected.isEmpty() || holdMillisLeft > 0) {
            reviews.wake();
        }
    }

    /** Returns {@code active} or {@code waiting} for each authenticator, by its class or, before it starts, its component. */
    public Map<String, String> states() {
        dropUnregistered();
        Map<String, String> states = new HashMap<>();
        synchronized (this) {
            expected.forEach(one -> states.put(one.component().isEmpty() ? one.bundle() : one.component(), "waiting"));
            all.forEach(each -> states.put(each.runner.name, each.registered ? "active" : "waiting"));
        }
        return states;
    }

    /** Returns the counters of the registered authenticators. */
    public List<CallCounter> counters() {
        return all.stream()
                .filter(Ranked::registered)
                .map(each -> each.runner.calls)
                .toList();
    }

    /** The error for credentials that an expected authenticator may accept. Clients try again after it. */
    public static MemberException notStarted() {
        return new MemberException(EtcdError.Code.UNAVAILABLE, "etcdserver: an authenticator has not started yet");
    }

    /** Whether an authenticator is absent and expected back. */
    boolean anyExpected() {
        dropUnregistered();
        return isAnyAbsent();
    }

    boolean isEmpty() {
        dropUnregistered();
        return !any;
    }

    /** Drops the unregistered authenticators once the update is over. */
    private void dropUnregistered() {
        for (Ranked each : all) {
            if (!each.registered && !updating.getAsBoolean()) {
                synchronized (this) {
                    all = without(each.runner.serviceId).toList();
                    changed();
                }
            }
        }
    }

    /** Whether the authenticator that made a grant is registered. */
    boolean hasSourceOf(Grant grant) {
        for (Ranked each : all) {
            boolean made = grant.isSession()
                    ? each.runner.name.equals(grant.authenticator())
                    : each.runner.serviceId == grant.serviceId();
            if (made && each.registered) {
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
        dropUnregistered();
        List<Ranked> asked;
        boolean complete;
        synchronized (this) {
            asked = all;
            complete = expected.isEmpty();
        }
        ask(asked.iterator(), credentials, complete ? null : notStarted(), answer);
    }

    private void ask(
            Iterator<Ranked> rest,
            Credentials credentials,
            @Nullable Throwable failed,
            CompletableFuture<Optional<Grant>> answer) {
        if (rest.hasNext()) {
            var unused = rest.next().runner.ask(credentials).whenComplete((grant, failure) -> {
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

    private Optional<AuthenticatorRunner> find(long id) {
        return all.stream()
                .filter(Ranked::registered)
                .map(Ranked::runner)
                .filter(runner -> runner.serviceId == id)
                .findAny();
    }

    private Stream<Ranked> without(long id) {
        return all.stream().filter(each -> each.runner.serviceId != id);
    }

    @Override
    public void close() {
        closed = true;
        reviews.close();
        takeReleased().forEach(Runnable::run);
    }

    private static long componentId(Map<String, ?> properties) {
        return properties.get("component.id") instanceof Long id ? id : -1;
    }

    private static long serviceId(Map<String, ?> properties) {
        return (Long) Objects.requireNonNull(properties.get("service.id"));
    }
}
