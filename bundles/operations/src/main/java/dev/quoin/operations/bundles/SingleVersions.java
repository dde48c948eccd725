package dev.quoin.operations.bundles;

import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.hooks.resolver.ResolverHook;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;

/**
 * Refuses to resolve a second version of one of Quoin's bundles, with advice. The framework refuses only singletons,
 * without advice; for other bundles the older version would silently keep serving.
 */
public final class SingleVersions implements ResolverHookFactory {
    /** In Karaf, this bundle starts beside its predecessor in order to replace the whole release. */
    private static final String UPGRADER = InstalledBundles.PREFIX + "karaf";

    private final BundleContext context;

    public SingleVersions(BundleContext context) {
        this.context = context;
    }

    @Override
    public ResolverHook begin(Collection<BundleRevision> triggers) {
        for (BundleRevision trigger : triggers) {
            Optional<String> refusal = refusal(trigger.getBundle());
            if (refusal.isPresent()) {
                throw new IllegalStateException(refusal.orElseThrow());
            }
        }
        return new Hook();
    }

    /** Returns why a bundle may not be resolved, if another version of it was installed earlier. */
    private Optional<String> refusal(Bundle late) {
        Bundle early = earlier(late);
        if (early == null) {
            return Optional.empty();
        }
        return Optional.of(InstalledBundles.name(late) + ' ' + late.getVersion() + " cannot be installed beside "
                + early.getVersion() + ": uninstall it and use 'quoin bundle update "
                + InstalledBundles.shortName(early) + " FILE'");
    }

    private @org.jspecify.annotations.Nullable Bundle earlier(Bundle late) {
        if (!InstalledBundles.isOurs(late) || InstalledBundles.name(late).equals(UPGRADER)) {
            return null;
        }
        return Arrays.stream(context.getBundles())
                .filter(other -> other.getBundleId() < late.getBundleId())
                .filter(other -> InstalledBundles.name(other).equals(InstalledBundles.name(late)))
                .findFirst()
                .orElse(null);
    }

    private final class Hook implements ResolverHook {
        @Override
        public void filterResolvable(Collection<BundleRevision> candidates) {
            candidates.removeIf(candidate -> earlier(candidate.getBundle()) != null);
        }

        @Override
        public void filterSingletonCollisions(
                BundleCapability singleton, Collection<BundleCapability> collisionCandidates) {}

        @Override
        public void filterMatches(BundleRequirement requirement, Collection<BundleCapability> candidates) {}

        @Override
        public void end() {}
    }
}
