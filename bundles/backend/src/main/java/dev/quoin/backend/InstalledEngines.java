package dev.quoin.backend;

import dev.quoin.api.backend.BackendFactory;
import java.io.IOException;
import java.io.InputStream;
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

/** Inspects the installed bundles to find out whether a storage engine has yet to be registered. */
final class InstalledEngines {
    private static final String FACTORY = BackendFactory.class.getName();
    private static final Pattern PROVIDED =
            Pattern.compile("<(\\w+:)?provide\\s+interface\\s*=\\s*[\"']" + Pattern.quote(FACTORY) + "[\"']");

    private final BundleContext context;

    /** Results of {@link #describesEngine}, by bundle ID and modification time. */
    private final Map<List<Long>, Boolean> described = new ConcurrentHashMap<>();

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
    boolean awaited(List<BackendFactory> offered, boolean named) {
        Set<Bundle> came = new HashSet<>();
        offered.forEach(factory -> came.add(FrameworkUtil.getBundle(factory.getClass())));
        return Arrays.stream(context.getBundles()).anyMatch(bundle -> !came.contains(bundle) && mayHold(bundle, named));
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
