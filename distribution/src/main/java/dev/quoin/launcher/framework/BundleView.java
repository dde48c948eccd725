package dev.quoin.launcher.framework;

import org.osgi.framework.Bundle;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;

/**
 * What may be loaded by name on behalf of a bundle from the class path: its own classes and those that it imports. The class path
 * has all of them, and whoever saw another bundle's private class there would take its successor, after an update, for a
 * service that does not fit.
 */
final class BundleView extends ClassLoader {
    private final String location;

    /** {@code location} is the bundle's. */
    BundleView(String location) {
        super("quoin-bundle", BundleView.class.getClassLoader());
        this.location = location;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> found = super.loadClass(name, resolve);
        if (found.getClassLoader() == getParent() && !isSeen(found)) {
            throw new ClassNotFoundException(name + " is not imported by " + location);
        }
        return found;
    }

    private boolean isSeen(Class<?> type) {
        Bundle viewer = ClassPathHelper.bundleAt(location).orElse(null);
        if (viewer == null
                || ClassPathHelper.bundleOf(type).filter(viewer::equals).isPresent()) {
            return true;
        }
        BundleWiring wiring = viewer.adapt(BundleWiring.class);
        if (wiring == null) {
            return false;
        }
        for (BundleWire wire : wiring.getRequiredWires(PackageNamespace.PACKAGE_NAMESPACE)) {
            if (type.getPackageName()
                    .equals(wire.getCapability().getAttributes().get(PackageNamespace.PACKAGE_NAMESPACE))) {
                return true;
            }
        }
        return false;
    }
}
