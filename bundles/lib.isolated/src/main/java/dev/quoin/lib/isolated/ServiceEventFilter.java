package dev.quoin.lib.isolated;

import static org.osgi.framework.wiring.BundleRevision.PACKAGE_NAMESPACE;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.ListenerHook.ListenerInfo;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;

/**
 * Keeps Quoin's services from wiring a host's bundle to Quoin. Before Felix delivers a service event, it loads the service's
 * interface through the listener's bundle. That wires a bundle with {@code DynamicImport-Package: *}, such as a Camel context, and
 * removing Quoin would then refresh it. So its listeners without a filter get these events only once it uses the interface.
 */
final class ServiceEventFilter implements EventListenerHook, BundleActivator {
    /** Karaf installs Declarative Services for Quoin if the host has none, and removes them with it. */
    private static final Pattern REMOVED_WITH_QUOIN =
            Pattern.compile("dev\\.quoin\\.|org\\.apache\\.(felix|karaf)\\.scr");

    private static final Pattern ANY_PACKAGE = Pattern.compile("(^|[,;])\\s*\\*");

    @Override
    public void start(BundleContext context) {
        context.registerService(EventListenerHook.class, this, null);
    }

    /** The framework unregisters the hook. */
    @Override
    public void stop(BundleContext context) {}

    @Override
    public void event(ServiceEvent event, Map<BundleContext, Collection<ListenerInfo>> listeners) {
        Bundle provider = event.getServiceReference().getBundle();
        List<String> types = List.of((String[]) event.getServiceReference().getProperty(Constants.OBJECTCLASS));
        // A plugin's service counts too if its interface comes from Quoin, as a BindableService does.
        boolean ours = provider != null
                && (isOurs(provider) || exporters(provider, types).anyMatch(ServiceEventFilter::isOurs));
        if (!ours) {
            return;
        }
        for (Collection<ListenerInfo> ofBundle : listeners.values()) {
            ofBundle.removeIf(
                    listener -> listener.getFilter() == null && wouldBeWired(listener.getBundleContext(), types));
        }
    }

    private static boolean isOurs(Bundle bundle) {
        return REMOVED_WITH_QUOIN
                .matcher(String.valueOf(bundle.getSymbolicName()))
                .lookingAt();
    }

    private static boolean wouldBeWired(BundleContext listener, List<String> types) {
        Bundle bundle;
        try {
            bundle = listener.getBundle();
        } catch (IllegalStateException stopped) {
            return false;
        }
        String dynamic = bundle.getHeaders("").get(Constants.DYNAMICIMPORT_PACKAGE);
        return dynamic != null
                && ANY_PACKAGE.matcher(dynamic).find()
                && exporters(bundle, types).findAny().isEmpty();
    }

    /** Returns the bundles from which a bundle imports the packages of these types. */
    private static Stream<Bundle> exporters(Bundle bundle, List<String> types) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        List<BundleWire> wires = wiring == null ? null : wiring.getRequiredWires(PACKAGE_NAMESPACE);
        List<String> packages = types.stream()
                .map(type -> type.substring(0, Math.max(0, type.lastIndexOf('.'))))
                .toList();
        if (wires == null) {
            return Stream.empty();
        }
        return wires.stream()
                .filter(wire -> packages.contains(
                        String.valueOf(wire.getCapability().getAttributes().get(PACKAGE_NAMESPACE))))
                .map(wire -> wire.getProvider().getBundle());
    }
}
