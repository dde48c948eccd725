package dev.quoin.operations.bundles;

import dev.quoin.api.providers.CoreService;
import dev.quoin.api.providers.Provider;
import dev.quoin.api.providers.Providers;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Asks the bundle {@code server} who provides the core services. While that bundle is stopped, nobody does. */
public record CoreProviders(BundleContext context) {
    private static final int SETTLING_SECONDS_MAX = 30;
    private static final long BETWEEN_LOOKS_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** See {@link Providers#list}. */
    public List<Provider> list() {
        return ask(Providers::list, List.of());
    }

    /** See {@link Providers#notes}. */
    public List<String> notes() {
        return ask(Providers::notes, List.of());
    }

    /** See {@link Providers#needsRewrite}. */
    public boolean needRewrite() throws IOException {
        return ask(Providers::needsRewrite, false);
    }

    /** See {@link Providers#required}. */
    public Set<String> required() {
        return ask(Providers::required, Set.of());
    }

    /** Returns the third parties' providers that come before Quoin's own, so that the member may call them. */
    public List<Provider> thirdParties() {
        List<Provider> all = list();
        return Stream.of(CoreService.values())
                .flatMap(service ->
                        all.stream().filter(one -> one.service() == service).takeWhile(one -> !one.isOwn()))
                .toList();
    }

    /** Returns whether a bundle has one of the {@link #thirdParties}, or the member waits for it. */
    public boolean isThirdParty(Bundle bundle) {
        String name = InstalledBundles.name(bundle);
        return thirdParties().stream().anyMatch(one -> one.bundle().equals(name))
                || required().contains(name);
    }

    /** Returns whether the member calls a core service of a bundle, perhaps through a wrapper. */
    boolean isUsed(Bundle bundle) {
        String name = InstalledBundles.name(bundle);
        return isThirdParty(bundle)
                || list().stream().anyMatch(one -> one.bundle().equals(name) && one.role() != Provider.Role.UNUSED);
    }

    /** Returns whether a bundle provides a core service that no other bundle does. */
    public boolean isOnlyProvider(Bundle bundle) {
        String name = InstalledBundles.name(bundle);
        List<Provider> all = list();
        return all.stream()
                .filter(one -> one.bundle().equals(name))
                .anyMatch(one -> all.stream()
                        .noneMatch(other -> other.service() == one.service()
                                && !other.bundle().equals(name)));
    }

    /** Waits until the components are bound to the best providers. A member that had others has stopped by then. */
    public void awaitSettled() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLING_SECONDS_MAX);
        while (!ask(Providers::isSettled, true) && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(BETWEEN_LOOKS_NANOS);
        }
    }

    private interface Question<T, E extends Exception> {
        T apply(Providers providers) throws E;
    }

    private <T, E extends Exception> T ask(Question<T, E> question, T absent) throws E {
        ServiceReference<Providers> reference = context.getServiceReference(Providers.class);
        Providers providers = reference == null ? null : context.getService(reference);
        if (providers == null) {
            return absent;
        }
        try {
            return question.apply(providers);
        } finally {
            context.ungetService(reference);
        }
    }
}
