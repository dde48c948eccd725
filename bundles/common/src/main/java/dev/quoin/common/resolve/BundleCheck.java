package dev.quoin.common.resolve;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;

/**
 * The one check of whether bundles resolve, and of what they lack if they do not. The framework decides, but it names only the
 * first missing requirement, and does so as an LDAP filter.
 *
 * <p>This is also what keeps Quoin's bundles of different releases apart: the packages between them carry the release's version.
 *
 * @param unresolved the bundles that do not resolve
 */
public record BundleCheck(List<Unresolved> unresolved) {
    private static final Pattern PACKAGE = Pattern.compile("\\(osgi\\.wiring\\.package=([^)]+)\\)");
    private static final Pattern RANGE = Pattern.compile("\\(version>=([^)]+)\\)(?:\\(!\\(version>=([^)]+)\\))?");

    /**
     * A bundle that does not resolve.
     *
     * @param missing its mandatory requirements that no installed bundle satisfies, such as {@code package a.b [1.0.0,2.0.0)};
     *     empty if its providers conflict, or do not resolve themselves
     * @param forAnotherRelease whether it imports one of Quoin's packages in a version that this release does not have
     */
    public record Unresolved(Bundle bundle, List<String> missing, boolean forAnotherRelease) {
        private String describe() {
            return bundle.getSymbolicName() + " cannot be resolved: missing " + String.join(", ", missing)
                    + (forAnotherRelease ? " (it was built for another release of Quoin)" : "");
        }
    }

    /** Resolves installed bundles as far as that is possible. It starts none of them. */
    public static BundleCheck resolve(Collection<Bundle> bundles, FrameworkWiring wiring) {
        // Resolving comes first, because the framework lists what a singleton provides only once that is resolved.
        if (wiring.resolveBundles(bundles)) {
            return new BundleCheck(List.of());
        }
        return new BundleCheck(bundles.stream()
                .filter(bundle -> bundle.getState() == Bundle.INSTALLED)
                .map(bundle -> examine(bundle, wiring))
                .toList());
    }

    public boolean passed() {
        return unresolved.isEmpty();
    }

    /** Returns whether a requirement is missing. If none is, an attempt to start the bundle tells the framework's own reason. */
    public boolean foundMissing() {
        return unresolved.stream().anyMatch(one -> !one.missing().isEmpty());
    }

    /** Describes why the check has failed, with the separator between the sentences about different bundles. */
    public String describe(String separator) {
        if (foundMissing()) {
            return unresolved.stream()
                    .filter(one -> !one.missing().isEmpty())
                    .map(Unresolved::describe)
                    .collect(Collectors.joining(separator));
        }
        return unresolved.stream()
                        .map(one -> one.bundle().getSymbolicName() + " "
                                + one.bundle().getVersion())
                        .collect(Collectors.joining(", "))
                + " cannot be resolved: two bundles have the same name, or their packages conflict";
    }

    private static Unresolved examine(Bundle bundle, FrameworkWiring wiring) {
        List<BundleRequirement> missing = bundle.adapt(BundleRevision.class).getDeclaredRequirements(null).stream()
                .filter(BundleCheck::isMandatory)
                .filter(requirement -> wiring.findProviders(requirement).isEmpty())
                .toList();
        boolean forAnotherRelease = missing.stream()
                .flatMap(requirement -> packageOf(requirement).stream())
                .anyMatch(name -> name.startsWith("dev.quoin.") && isExportedInAnyVersion(name, wiring));
        return new Unresolved(bundle, missing.stream().map(BundleCheck::label).toList(), forAnotherRelease);
    }

    private static boolean isMandatory(BundleRequirement requirement) {
        Map<String, String> directives = requirement.getDirectives();
        return directives
                        .getOrDefault(Constants.RESOLUTION_DIRECTIVE, Constants.RESOLUTION_MANDATORY)
                        .equals(Constants.RESOLUTION_MANDATORY)
                && directives
                        .getOrDefault(Constants.EFFECTIVE_DIRECTIVE, Constants.EFFECTIVE_RESOLVE)
                        .equals(Constants.EFFECTIVE_RESOLVE);
    }

    private static boolean isExportedInAnyVersion(String name, FrameworkWiring wiring) {
        return Stream.of(wiring.getBundle().getBundleContext().getBundles())
                .flatMap(bundle -> Stream.ofNullable(bundle.adapt(BundleRevision.class)))
                .flatMap(revision -> revision.getDeclaredCapabilities(BundleRevision.PACKAGE_NAMESPACE).stream())
                .anyMatch(export -> name.equals(export.getAttributes().get(BundleRevision.PACKAGE_NAMESPACE)));
    }

    private static Optional<String> packageOf(BundleRequirement requirement) {
        return PACKAGE.matcher(filter(requirement)).results().findFirst().map(found -> found.group(1));
    }

    private static String label(BundleRequirement requirement) {
        String filter = filter(requirement);
        return packageOf(requirement)
                .map(name -> "package " + name + range(filter))
                .orElse(requirement.getNamespace() + " " + filter);
    }

    private static String range(String filter) {
        Matcher range = RANGE.matcher(filter);
        if (!range.find()) {
            return "";
        }
        return " " + (range.group(2) == null ? range.group(1) : "[" + range.group(1) + "," + range.group(2) + ")");
    }

    private static String filter(BundleRequirement requirement) {
        return requirement.getDirectives().getOrDefault(Constants.FILTER_DIRECTIVE, "");
    }
}
