package dev.quoin.lib.isolated;

import java.util.Collection;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.hooks.resolver.ResolverHook;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;

/** Offers a package of {@code lib.fallback} only to an import that has no other candidate, and never to a host's optional import. */
final class FallbackRanking implements BundleActivator, ResolverHook {
    private static final String FALLBACK = "dev.quoin.lib.fallback";

    @Override
    public void start(BundleContext context) {
        ResolverHookFactory factory = triggers -> this;
        context.registerService(ResolverHookFactory.class, factory, null);
    }

    @Override
    public void filterMatches(BundleRequirement requirement, Collection<BundleCapability> candidates) {
        if (!requirement.getNamespace().equals(BundleRevision.PACKAGE_NAMESPACE)
                || candidates.stream().noneMatch(FallbackRanking::isFallback)) {
            return;
        }
        BundleRevision importer = requirement.getRevision();
        boolean mandatory = requirement
                .getDirectives()
                .getOrDefault(Constants.RESOLUTION_DIRECTIVE, Constants.RESOLUTION_MANDATORY)
                .equals(Constants.RESOLUTION_MANDATORY);
        boolean needed = candidates.stream().allMatch(FallbackRanking::isFallback)
                && (mandatory || imports(importer, "dev.quoin."));
        // Quoin's gRPC stubs return the futures of Quoin's Guava, which excludes any other Guava.
        boolean forStubs = names(requirement, "com.google.common.")
                && imports(importer, "io.grpc.stub")
                && imports(importer, "dev.quoin.");
        if (!needed && !forStubs) {
            candidates.removeIf(FallbackRanking::isFallback);
        }
    }

    private static boolean isFallback(BundleCapability export) {
        return FALLBACK.equals(export.getRevision().getSymbolicName());
    }

    private static boolean imports(BundleRevision bundle, String prefix) {
        return bundle.getDeclaredRequirements(BundleRevision.PACKAGE_NAMESPACE).stream()
                .anyMatch(requirement -> names(requirement, prefix));
    }

    private static boolean names(BundleRequirement requirement, String prefix) {
        return requirement
                .getDirectives()
                .getOrDefault(Constants.FILTER_DIRECTIVE, "")
                .contains(BundleRevision.PACKAGE_NAMESPACE + "=" + prefix);
    }

    @Override
    public void filterResolvable(Collection<BundleRevision> candidates) {}

    @Override
    public void filterSingletonCollisions(BundleCapability singleton, Collection<BundleCapability> collisions) {}

    @Override
    public void end() {}

    @Override
    public void stop(BundleContext context) {}
}
