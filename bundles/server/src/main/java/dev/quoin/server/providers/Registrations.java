package dev.quoin.server.providers;

import dev.quoin.api.providers.CoreService;
import dev.quoin.api.providers.Provider;
import dev.quoin.api.providers.Provider.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.ComponentConstants;

/** Reads the providers of the core services from the service registry, and orders them. Any thread. */
record Registrations(BundleContext context) {

    /**
     * A provider's place: the smaller one is the better. Service IDs play no part, because they depend on the order of starts.
     *
     * @param component the name of its component, or empty if an activator has registered it
     */
    record Rank(int ranking, boolean own, String bundle, String component) implements Comparable<Rank> {
        private static final Comparator<Rank> ORDER = Comparator.comparing(Rank::ranking, Comparator.reverseOrder())
                .thenComparing(rank -> !rank.own)
                .thenComparing(Rank::bundle)
                .thenComparing(Rank::component);

        @Override
        public int compareTo(Rank other) {
            return ORDER.compare(this, other);
        }
    }

    record Registration(ServiceReference<?> reference, Bundle bundle, Rank rank) {
        boolean isUsedBy(Bundle user) {
            Bundle[] users = reference.getUsingBundles();
            return users != null && List.of(users).contains(user);
        }
    }

    /** Returns the providers of a service, the best first. */
    List<Registration> of(CoreService service) {
        List<Registration> found = new ArrayList<>();
        for (ServiceReference<?> reference : references(service)) {
            of(service, reference).ifPresent(found::add);
        }
        found.sort(Comparator.comparing(Registration::rank));
        return found;
    }

    /** Also describes a provider that is being unregistered, which the registry no longer lists. */
    static Optional<Registration> of(CoreService service, ServiceReference<?> reference) {
        return Optional.ofNullable(reference.getBundle()).map(bundle -> {
            String name = name(bundle);
            int ranking = ranking(reference.getProperty(Constants.SERVICE_RANKING));
            String component = Objects.toString(reference.getProperty(ComponentConstants.COMPONENT_NAME), "");
            return new Registration(
                    reference, bundle, new Rank(ranking, name.equals(service.ownBundle()), name, component));
        });
    }

    private List<ServiceReference<?>> references(CoreService service) {
        try {
            ServiceReference<?>[] all = context.getAllServiceReferences(service.type(), null);
            return Stream.ofNullable(all)
                    .<ServiceReference<?>>flatMap(Stream::of)
                    .filter(reference -> reference.getBundle() != null
                            && reference.isAssignableTo(context.getBundle(), service.type()))
                    .toList();
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        } catch (IllegalStateException stopped) {
            return List.of();
        }
    }

    /** Returns all providers. One is in use if the member's bundle or the provider before it has fetched its service. */
    List<Provider> list() {
        List<Provider> all = new ArrayList<>();
        for (CoreService service : CoreService.values()) {
            List<Registration> chain = of(service);
            List<Registration> used = inUse(chain);
            for (Registration one : chain) {
                Role role = Role.UNUSED;
                if (used.contains(one)) {
                    role = used.indexOf(one) == used.size() - 1 ? Role.SERVES : Role.WRAPS;
                }
                all.add(new Provider(
                        service, one.rank.bundle, one.bundle.getVersion().toString(), one.rank.ranking, role));
            }
        }
        return all;
    }

    /** Returns those of a service's providers that the member's calls pass, in their order. */
    List<Registration> inUse(List<Registration> chain) {
        List<Registration> used = new ArrayList<>();
        for (int i = nextInUse(chain, 0, context.getBundle());
                i >= 0;
                i = nextInUse(chain, i + 1, chain.get(i).bundle)) {
            used.add(chain.get(i));
        }
        return used;
    }

    private static int nextInUse(List<Registration> chain, int from, Bundle user) {
        for (int i = from; i < chain.size(); i++) {
            if (chain.get(i).isUsedBy(user)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the third parties' providers that come before Quoin's own, which are those that the member may call. */
    List<ThirdParty> thirdParties() {
        return Stream.of(CoreService.values())
                .flatMap(service -> of(service).stream()
                        .takeWhile(one -> !one.rank.own)
                        .map(one -> new ThirdParty(
                                service,
                                one.rank.bundle,
                                one.bundle.getVersion().toString())))
                .toList();
    }

    /** Returns the core services that a registration offers. */
    static List<CoreService> services(ServiceReference<?> reference) {
        return Stream.of((String[]) reference.getProperty(Constants.OBJECTCLASS))
                .flatMap(type -> CoreService.ofType(type).stream())
                .toList();
    }

    /** As in the framework, a ranking of another type than {@code Integer} counts as 0. */
    static int ranking(@Nullable Object property) {
        return property instanceof Integer ranking ? ranking : 0;
    }

    static String name(Bundle bundle) {
        String name = bundle.getSymbolicName();
        return name == null ? "bundle-" + bundle.getBundleId() : name;
    }

    static boolean isQuoins(Bundle bundle) {
        return name(bundle).startsWith("dev.quoin.");
    }
}
