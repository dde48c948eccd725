package dev.quoin.server.providers;

import dev.quoin.api.providers.CoreService;
import dev.quoin.server.providers.Registrations.Rank;
import dev.quoin.server.providers.Registrations.Registration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.Filter;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;

/** Compares the providers that the components of Quoin and of the providers' bundles have bound with the best ones. */
record Bindings(Registrations registrations, ServiceComponentRuntime runtime, WrapperRanks ranks) {

    /**
     * An enabled component that refers to core services.
     *
     * @param upper whether it ranks above another wrapper of its bundle
     * @param best for each such reference, the {@link #identity} of the best provider that the component can find
     * @param stale whether it is active with another provider
     * @param height greater for a component than for those that it may use
     */
    record Binding(
            ComponentDescriptionDTO component,
            boolean ofQuoin,
            boolean upper,
            List<String> best,
            boolean active,
            boolean stale,
            long height) {

        /** Identifies the component until its bundle is updated. */
        String key() {
            return component.bundle.id + "/" + component.bundle.lastModified + "/" + component.name;
        }
    }

    /** Returns the components that refer to one of these services. */
    List<Binding> of(Set<CoreService> services) {
        if (services.isEmpty()) {
            return List.of();
        }
        List<Binding> found = new ArrayList<>();
        for (Bundle bundle : registrations.context().getBundles()) {
            Collection<ComponentDescriptionDTO> components = runtime.getComponentDescriptionDTOs(bundle);
            boolean provides = components.stream().anyMatch(one -> provided(one).isPresent());
            if (provides || Registrations.isQuoins(bundle)) {
                for (ComponentDescriptionDTO component : components) {
                    // Quoin's dynamic references are greedy.
                    List<ReferenceDTO> references = Stream.of(component.references)
                            .filter(reference -> reference.cardinality.endsWith("1")
                                    && (provides || reference.policy.equals("static")))
                            .filter(reference -> CoreService.ofType(reference.interfaceName)
                                    .filter(services::contains)
                                    .isPresent())
                            .toList();
                    if (!references.isEmpty() && runtime.isComponentEnabled(component)) {
                        found.add(binding(bundle, component, references));
                    }
                }
            }
        }
        return found;
    }

    private Binding binding(Bundle bundle, ComponentDescriptionDTO component, List<ReferenceDTO> references) {
        List<ComponentConfigurationDTO> active = runtime.getComponentConfigurationDTOs(component).stream()
                .filter(configuration -> configuration.state == ComponentConfigurationDTO.ACTIVE)
                .toList();
        List<String> best = new ArrayList<>();
        boolean stale = false;
        boolean upper = false;
        for (ReferenceDTO reference : references) {
            CoreService service = CoreService.ofType(reference.interfaceName).orElseThrow();
            Rank rank = ranks.ofUpper(bundle, component, service, registrations.of(service))
                    .orElse(null);
            upper |= rank != null;
            best.add(best(bundle, service, reference.target, rank)
                    .flatMap(one -> Registrations.of(service, one))
                    .map(one -> identity(service, one, rank != null))
                    .orElse(""));
            stale |= active.stream()
                    .flatMap(configuration -> Stream.of(configuration.satisfiedReferences))
                    .filter(satisfied -> satisfied.name.equals(reference.name))
                    .anyMatch(satisfied -> best(bundle, service, satisfied.target, rank)
                            .map(one -> (Long) one.getProperty(Constants.SERVICE_ID))
                            .filter(id -> Stream.of(satisfied.boundServices).noneMatch(bound -> bound.id == id))
                            .isPresent());
        }
        return new Binding(
                component,
                Registrations.isQuoins(bundle),
                upper,
                best,
                !active.isEmpty(),
                stale,
                height(bundle, component));
    }

    /**
     * Names a provider, so that a component that uses it is restarted when the name changes. The service's ID is a part of it where the
     * component would not find a new registration by itself: an upper wrapper gets no event, and among equal rankings the older one wins.
     */
    private String identity(CoreService service, Registration provider, boolean forUpper) {
        boolean tied = registrations.of(service).stream()
                .anyMatch(other -> other.rank().ranking() == provider.rank().ranking()
                        && !other.rank().equals(provider.rank()));
        return provider.rank().bundle()
                + (forUpper || (tied && !provider.rank().own())
                        ? "#" + provider.reference().getProperty(Constants.SERVICE_ID)
                        : "");
    }

    /** Returns the best provider that a bundle finds, or that its upper wrapper of this rank would find. */
    private Optional<ServiceReference<?>> best(
            Bundle user, CoreService service, @Nullable String target, @Nullable Rank upper) {
        BundleContext context = user.getBundleContext();
        try {
            if (upper != null && context != null) {
                Filter filter = context.createFilter(target == null ? "(objectClass=*)" : target);
                return registrations.of(service).stream()
                        .filter(one -> one.rank().compareTo(upper) > 0 && filter.match(one.reference()))
                        .findFirst()
                        .map(Registration::reference);
            }
            return Stream.ofNullable(context == null ? null : context.getServiceReferences(service.type(), target))
                    .<ServiceReference<?>>flatMap(Stream::of)
                    .max(Comparator.naturalOrder());
        } catch (InvalidSyntaxException | IllegalStateException e) {
            // An invalid target filter matches no service, and a stopped bundle binds none.
            return Optional.empty();
        }
    }

    /** The disk's providers are the lowest, as all others may use them, and the member is the highest. */
    @SuppressWarnings("EnumOrdinal") // CoreService lists the disk first
    private long height(Bundle bundle, ComponentDescriptionDTO component) {
        if (bundle.equals(registrations.context().getBundle())) {
            return Long.MAX_VALUE;
        }
        return provided(component)
                .map(service -> {
                    List<Boolean> bestFirst = registrations.of(service).stream()
                            .map(one -> one.bundle().equals(bundle)
                                    && one.rank().component().equals(component.name))
                            .toList();
                    return ((long) service.ordinal() << Integer.SIZE) - bestFirst.indexOf(true);
                })
                .orElse(Long.MAX_VALUE - 1);
    }

    private static Optional<CoreService> provided(ComponentDescriptionDTO component) {
        return Stream.of(component.serviceInterfaces)
                .flatMap(type -> CoreService.ofType(type).stream())
                .findFirst();
    }
}
