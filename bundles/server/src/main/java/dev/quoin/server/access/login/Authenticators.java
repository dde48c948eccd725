package dev.quoin.server.access.login;

import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.server.concurrent.MemberExecutors;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registered authenticators, in the order of their ranking. It outlasts restarts of the member. Any thread.
 *
 * <p>One that an update has unregistered keeps its place with a closed runner, until it is back or the update is over. Its callers get
 * {@code UNAVAILABLE} meanwhile, because clients give up their watches and logins on a refusal.
 */
public final class Authenticators {
    private static final Comparator<Ranked> ORDER =
            Comparator.comparingInt(Ranked::ranking).reversed().thenComparingLong(each -> each.runner.serviceId);

    private final MemberExecutors executors;
    private final BooleanSupplier updating;
    private volatile List<Ranked> all = List.of();

    private record Ranked(int ranking, AuthenticatorRunner runner, boolean registered) {}

    public Authenticators(MemberExecutors executors) {
        this(executors, () -> false);
    }

    /** @param updating whether a bundle is being updated; never called under this object's lock */
    public Authenticators(MemberExecutors executors, BooleanSupplier updating) {
        this.executors = executors;
        this.updating = updating;
    }

    /** Adds an authenticator with the properties of its service, or takes the changed ranking of a known one. */
    public synchronized void put(Authenticator authenticator, Map<String, ?> properties) {
        long id = serviceId(properties);
        Ranked ranked = new Ranked(
                properties.get("service.ranking") instanceof Integer ranking ? ranking : 0,
                find(id).orElseGet(() -> new AuthenticatorRunner(authenticator, id, executors)),
                true);
        Stream<Ranked> others =
                without(id).filter(each -> each.registered || !each.runner.name.equals(ranked.runner.name));
        all = Stream.concat(others, Stream.of(ranked)).sorted(ORDER).toList();
    }

    /** Removes an authenticator, and fails the calls that wait for it. */
    public void remove(Map<String, ?> properties) {
        long id = serviceId(properties);
        boolean expected = updating.getAsBoolean();
        Optional<AuthenticatorRunner> gone;
        synchronized (this) {
            gone = find(id);
            all = all.stream()
                    .map(each -> each.runner.serviceId == id ? new Ranked(each.ranking, each.runner, false) : each)
                    .filter(each -> each.registered || expected)
                    .toList();
        }
        gone.ifPresent(AuthenticatorRunner::close);
    }

    boolean isEmpty() {
        return current().isEmpty();
    }

    /** Drops the unregistered authenticators once the update is over. */
    private List<Ranked> current() {
        for (Ranked each : all) {
            if (!each.registered && !updating.getAsBoolean()) {
                synchronized (this) {
                    all = without(each.runner.serviceId).toList();
                }
            }
        }
        return all;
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
        ask(current().iterator(), credentials, null, answer);
        return answer;
    }

    private static void ask(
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
        } else {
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

    private static long serviceId(Map<String, ?> properties) {
        return (Long) Objects.requireNonNull(properties.get("service.id"));
    }
}
