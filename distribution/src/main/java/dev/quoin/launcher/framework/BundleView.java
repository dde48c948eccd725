package dev.quoin.launcher.framework;

import org.osgi.framework.Bundle;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;

/**
 * The class loader of a bundle on the class path. It finds only the bundle's own classes and those that it imports. If
 * it exposed the whole class path, the framework would judge another bundle's services incompatible after that bundle's
 * update, because this one would still see the old classes.
 */
final class BundleView extends ClassLoader {
    private final String location;

    /** @param location the bundle's location */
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
