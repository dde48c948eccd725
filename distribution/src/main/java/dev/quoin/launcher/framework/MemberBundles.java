package dev.quoin.launcher.framework;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.settings.flags.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;

/** Checks that the installed bundles make up the member that the flags ask for. */
public final class MemberBundles {
    private static final String PREFIX = "dev.quoin.";
    private static final String ENGINE = "dev.quoin.api.backend.BackendFactory";
    private static final Pattern API_SERVICE = Pattern.compile("\\(objectClass=(dev\\.quoin\\.api\\.[\\w.]+)\\)");

    /** The part of each message that says where {@code bin/etcd} takes its features from. */
    public static final String WHERE = " to etc/features.cfg or QUOIN_FEATURES";

    /** A flag that does nothing without a bundle. */
    private record Option(String flag, String bundle, String feature) {}

    private static final List<Option> OPTIONS = List.of(
            new Option("enable-v2", "v2", "api-v2"),
            new Option("enable-grpc-gateway", "v3.gateway", "gateway"),
            new Option("enable-console", "console", "console"),
            new Option("enable-pprof", "profiling", "profiling"),
            new Option("enable-distributed-tracing", "tracing", "tracing"),
            new Option("oidc-issuers", "oidc", "oidc"));

    private static final Option ENCRYPTION = new Option("encryption-key-file", "encryption", "encryption");

    private MemberBundles() {}

    /**
     * Refuses bundles with which no member can run, and warns of flags that they ignore.
     *
     * @param uninstalled the jars of the chosen features that {@code quoin bundle uninstall} has taken out
     */
    public static void check(List<Bundle> bundles, List<Path> uninstalled, Settings settings, Consumer<String> warnings)
            throws Refusal {
        if (!has(bundles, "server")) {
            String proxies = has(bundles, "proxy")
                    ? ", or start a proxy: 'etcd grpc-proxy start', 'etcd gateway start' or 'etcd --proxy=on'"
                    : "";
            throw new Refusal(
                    Form.FATAL,
                    "cannot start a member: the feature \"server\" is not among the chosen features; add api-v3 and a"
                            + " storage feature" + WHERE + proxies);
        }
        if (bundles.stream().noneMatch(MemberBundles::mayBeEngine)) {
            throw new Refusal(
                    Form.FATAL,
                    "cannot start a member: no storage engine is installed; add storage-xodus, storage-mvstore or"
                            + " storage-memory" + WHERE);
        }
        for (Option option : OPTIONS) {
            if (settings.explicit().contains(option.flag)
                    && isSet(settings, option.flag)
                    && !has(bundles, option.bundle)) {
                warnings.accept("--" + option.flag + " has no effect: the bundle " + option.bundle
                        + " is not installed; " + remedy(option, uninstalled));
            }
        }
    }

    /** Refuses a member that was given keys, by the flag or by a file, and would write clear text. */
    public static void checkEncryption(List<Bundle> bundles, List<Path> uninstalled, Set<String> pids) throws Refusal {
        if (pids.contains(PREFIX + ENCRYPTION.bundle) && has(bundles, "server") && !has(bundles, ENCRYPTION.bundle)) {
            throw new Refusal(
                    Form.FATAL,
                    "cannot start a member: it has encryption keys, but the bundle encryption is not installed; "
                            + remedy(ENCRYPTION, uninstalled));
        }
    }

    /** Choosing a feature does not bring back a bundle that was uninstalled. */
    private static String remedy(Option option, List<Path> uninstalled) {
        return uninstalled.stream()
                .filter(jar -> String.valueOf(jar.getFileName()).startsWith(option.bundle + "-"))
                .findFirst()
                .map(jar -> "it was uninstalled, so run 'quoin bundle install' on " + jar.toAbsolutePath())
                .orElse("add the feature " + option.feature + WHERE);
    }

    private static boolean isSet(Settings settings, String flag) {
        return flag.startsWith("enable-")
                ? settings.isOn(flag)
                : !settings.text(flag).isEmpty();
    }

    public static boolean has(List<Bundle> bundles, String shortName) {
        return bundles.stream().anyMatch(bundle -> (PREFIX + shortName).equals(bundle.getSymbolicName()));
    }

    public static boolean mayBeEngine(Bundle bundle) {
        return mayProvide(bundle, ENGINE);
    }

    /**
     * Returns the services of Quoin's API that the bundle {@code server} cannot do without, and that no bundle provides. That happens if
     * one of Quoin's bundles is left out.
     */
    public static List<String> missingServices(List<Bundle> bundles) {
        return bundles.stream()
                .filter(bundle -> (PREFIX + "server").equals(bundle.getSymbolicName()))
                .flatMap(server -> server.adapt(BundleRevision.class).getDeclaredRequirements("osgi.service").stream())
                .map(BundleRequirement::getDirectives)
                .filter(directives ->
                        !Constants.RESOLUTION_OPTIONAL.equals(directives.get(Constants.RESOLUTION_DIRECTIVE)))
                .map(directives -> API_SERVICE.matcher(directives.getOrDefault(Constants.FILTER_DIRECTIVE, "")))
                .filter(Matcher::matches)
                .map(filter -> filter.group(1))
                .filter(service -> bundles.stream().noneMatch(bundle -> mayProvide(bundle, service)))
                .distinct()
                .toList();
    }

    /** A third party need not declare its services, so any foreign bundle that can see the interface qualifies. */
    private static boolean mayProvide(Bundle bundle, String service) {
        if (header(bundle, Constants.PROVIDE_CAPABILITY).contains(service)) {
            return true;
        }
        return !String.valueOf(bundle.getSymbolicName()).startsWith(PREFIX)
                && (header(bundle, Constants.IMPORT_PACKAGE).contains(service.substring(0, service.lastIndexOf('.')))
                        || Stream.of(Constants.REQUIRE_BUNDLE, Constants.DYNAMICIMPORT_PACKAGE)
                                .anyMatch(name -> header(bundle, name).contains(PREFIX)));
    }

    private static String header(Bundle bundle, String name) {
        return Objects.requireNonNullElse(bundle.getHeaders("").get(name), "");
    }
}
