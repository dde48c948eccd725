package dev.quoin.backend;

import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.engine.GuardedFactory;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.Version;

/** Inspects the installed bundles to find out whether a storage engine has yet to be registered, and whose it is. */
final class InstalledEngines {
    private static final String FACTORY = BackendFactory.class.getName();
    private static final Pattern PROVIDED =
            Pattern.compile("<(\\w+:)?provide\\s+interface\\s*=\\s*[\"']" + Pattern.quote(FACTORY) + "[\"']");

    private final BundleContext context;

    /** Results of {@link #describesEngine}, by bundle ID and modification time. */
    private final Map<List<Long>, Boolean> described = new ConcurrentHashMap<>();

    /** The class with which each engine was first registered. An update of its bundle or of its library gives it another. */
    private final Map<String, WeakReference<Class<?>>> firstClasses = new ConcurrentHashMap<>();

    InstalledEngines(BundleContext context) {
        this.context = context;
    }

    /**
     * Whether a bundle that holds an engine has not registered it yet. That the bundle is active is not enough: its
     * component comes a moment later.
     *
     * @param offered the engines that are registered
     * @param named whether the marker or the configuration names a missing engine; then it is also worth waiting for
     *     activators, which do not declare what they register
     */
    boolean awaited(List<GuardedFactory> offered, boolean named) {
        Set<Bundle> came = new HashSet<>();
        offered.forEach(
                factory -> came.add(FrameworkUtil.getBundle(factory.plugin().getClass())));
        return Arrays.stream(context.getBundles()).anyMatch(bundle -> !came.contains(bundle) && mayHold(bundle, named));
    }

    /** Returns whether an engine is one of this release, whose build has tested it, and has not been updated since the start. */
    boolean isShipped(GuardedFactory engine) {
        Class<?> type = engine.plugin().getClass();
        Bundle bundle = FrameworkUtil.getBundle(type);
        return firstClasses
                                .computeIfAbsent(engine.name(), name -> new WeakReference<>(type))
                                .get()
                        == type
                && type.getName().startsWith(getClass().getPackageName() + ".")
                && (bundle == null || release(bundle).equals(release(context.getBundle())));
    }

    /** Leaves out the qualifier, which may be the time at which the bundle was built. */
    private static List<Integer> release(Bundle bundle) {
        Version version = bundle.getVersion();
        return List.of(version.getMajor(), version.getMinor(), version.getMicro());
    }

    private boolean mayHold(Bundle bundle, boolean named) {
        if (header(bundle, Constants.PROVIDE_CAPABILITY).contains(FACTORY)) {
            return true;
        }
        if (!header(bundle, Constants.IMPORT_PACKAGE).contains(BackendFactory.class.getPackageName())) {
            return false;
        }
        if (named && !header(bundle, Constants.BUNDLE_ACTIVATOR).isEmpty() && bundle.getState() != Bundle.ACTIVE) {
            return true;
        }
        return described.computeIfAbsent(
                List.of(bundle.getBundleId(), bundle.getLastModified()), key -> describesEngine(bundle));
    }

    /** Whether a component description provides an engine. It reads entries only, so as not to resolve the bundle. */
    private static boolean describesEngine(Bundle bundle) {
        try {
            for (String clause : header(bundle, "Service-Component").split(",", -1)) {
                for (String path : paths(bundle, clause.strip())) {
                    URL entry = bundle.getEntry(path);
                    if (entry != null && PROVIDED.matcher(text(entry)).find()) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException | IllegalStateException e) {
            // Uninstalled meanwhile, or unreadable for the component runtime too.
            return false;
        }
    }

    /** For a wildcard, all XML files in its folder. */
    private static List<String> paths(Bundle bundle, String clause) {
        if (!clause.contains("*")) {
            return clause.isEmpty() ? List.of() : List.of(clause);
        }
        Enumeration<String> all = bundle.getEntryPaths(clause.substring(0, clause.lastIndexOf('/') + 1));
        return all == null
                ? List.of()
                : Collections.list(all).stream()
                        .filter(path -> path.endsWith(".xml"))
                        .toList();
    }

    private static String text(URL entry) throws IOException {
        try (InputStream in = entry.openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String header(Bundle bundle, String name) {
        return Objects.requireNonNullElse(bundle.getHeaders("").get(name), "");
    }
}
