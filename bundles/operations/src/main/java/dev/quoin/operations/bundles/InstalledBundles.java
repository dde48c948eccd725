package dev.quoin.operations.bundles;

import dev.quoin.api.operations.OperationException;
import dev.quoin.common.manifest.BundleManifest;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;

/** The bundles of this framework. */
public final class InstalledBundles {
    /** The prefix of the symbolic names of Quoin's bundles. */
    public static final String PREFIX = "dev.quoin.";

    private static final int SUGGESTIONS_MAX = 3;

    private final BundleContext context;
    private final Bundle framework;

    public InstalledBundles(BundleContext context) {
        this.context = context;
        this.framework = context.getBundle(Constants.SYSTEM_BUNDLE_ID);
    }

    public CoreProviders providers() {
        return new CoreProviders(context);
    }

    /** Whether the framework is shutting down. {@link Bundle#start} may then return without having tried the bundle. */
    public boolean shuttingDown() {
        return framework.getState() != Bundle.ACTIVE && framework.getState() != Bundle.STARTING;
    }

    /** Quoin's bundles, or with {@code all} every bundle except the system bundle, sorted by name. */
    public List<Bundle> list(boolean all) {
        return Arrays.stream(context.getBundles())
                .filter(bundle -> bundle.getBundleId() != Constants.SYSTEM_BUNDLE_ID)
                .filter(bundle -> all || isOurs(bundle))
                .sorted(Comparator.comparing(InstalledBundles::name).thenComparing(Bundle::getBundleId))
                .toList();
    }

    /** The bundle of a symbolic name, with or without the product's prefix. */
    public Bundle find(String name) throws OperationException {
        List<Bundle> all = list(true);
        for (String candidate : List.of(PREFIX + name, name)) {
            for (Bundle bundle : all) {
                if (name(bundle).equals(candidate)) {
                    return bundle;
                }
            }
        }
        String near = all.stream()
                .map(InstalledBundles::shortName)
                .filter(other -> other.contains(name) || name.contains(other))
                .limit(SUGGESTIONS_MAX)
                .collect(Collectors.joining(", "));
        throw new OperationException(
                "no bundle " + name + " is installed",
                near.isEmpty() ? "quoin bundles --all lists what is installed." : "Did you mean " + near + "?");
    }

    /** Whether the product's bundle of this short name is installed. */
    public boolean has(String shortName) {
        return list(false).stream().anyMatch(bundle -> name(bundle).equals(PREFIX + shortName));
    }

    /** Whether a bundle is the product's. */
    public static boolean isOurs(Bundle bundle) {
        return name(bundle).startsWith(PREFIX);
    }

    /** Whether a bundle is the product's, or imports from one that is. */
    public static boolean usesOurs(Bundle bundle) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        List<BundleWire> wires = wiring == null ? null : wiring.getRequiredWires(null);
        return isOurs(bundle)
                || (wires != null
                        && wires.stream()
                                .anyMatch(wire -> isOurs(wire.getProvider().getBundle())));
    }

    /** Whether a third party's bundle uses Quoin's API or client, and not only a library that Quoin packages. */
    public static boolean isPlugin(Bundle bundle) {
        return !isOurs(bundle) && manifest(bundle).imports().stream().anyMatch(name -> name.startsWith(PREFIX));
    }

    @SuppressWarnings("JdkObsolete") // OSGi gives the headers as a Dictionary
    public static BundleManifest manifest(Bundle bundle) {
        return new BundleManifest(bundle.getHeaders("")::get);
    }

    /** A bundle's symbolic name, or a substitute if it has none. */
    public static String name(Bundle bundle) {
        String name = bundle.getSymbolicName();
        return name == null ? "bundle-" + bundle.getBundleId() : name;
    }

    /** A bundle's name without {@link #PREFIX}, as commands accept it. */
    public static String shortName(Bundle bundle) {
        String name = name(bundle);
        return name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name;
    }

    public static boolean isFragment(Bundle bundle) {
        return manifest(bundle).isFragment();
    }
}
