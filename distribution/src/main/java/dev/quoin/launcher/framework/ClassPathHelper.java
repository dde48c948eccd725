package dev.quoin.launcher.framework;

import java.security.CodeSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.connect.FrameworkUtilHelper;

/** Lets {@code FrameworkUtil.getBundle} find the bundle of a class that was loaded from the class path. */
public final class ClassPathHelper implements FrameworkUtilHelper {
    /** The system bundle's context while the framework runs. */
    private static volatile @Nullable BundleContext context;

    @Override
    public Optional<Bundle> getBundle(Class<?> classFromBundle) {
        return bundleOf(classFromBundle);
    }

    /** The bundle of a class that is from the class path. */
    static Optional<Bundle> bundleOf(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source == null || source.getLocation() == null
                ? Optional.empty()
                : bundleAt(source.getLocation().toString());
    }

    static Optional<Bundle> bundleAt(String location) {
        BundleContext bundles = context;
        return bundles == null ? Optional.empty() : Optional.ofNullable(bundles.getBundle(location));
    }

    /** Sets {@link #context} for the lifetime of the framework. */
    static final class Activator implements BundleActivator {
        @Override
        public void start(BundleContext started) {
            context = started;
        }

        @Override
        public void stop(BundleContext stopped) {
            context = null;
        }
    }
}
