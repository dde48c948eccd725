package dev.quoin.launcher.packaging;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.launcher.framework.CacheDirectory;
import dev.quoin.launcher.framework.MemberBundles;
import dev.quoin.launcher.process.ServerFramework;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;

/** Resolves the bundles of a distribution in the framework that will run them. No bundle is started. */
final class BundleCheck {
    private static final long STOP_MILLIS_MAX = 10_000;
    private static final Pattern PACKAGE = Pattern.compile(
            "\\(osgi\\.wiring\\.package=([^)]+)\\)(?:\\(version>=([^)]+)\\)(?:\\(!\\(version>=([^)]+)\\))?)?");

    private BundleCheck() {}

    /** Refuses a bundle that cannot be resolved, and a member without a storage engine or a core service. */
    static void check(Collection<Path> jars) throws Refusal {
        try (CacheDirectory cache = CacheDirectory.create(Path.of(System.getProperty("java.io.tmpdir")))) {
            Framework framework = ServerFramework.bare(cache);
            framework.init();
            try {
                List<Bundle> bundles = install(framework, jars);
                requireResolved(bundles, framework.adapt(FrameworkWiring.class));
                requireEngine(bundles);
                requireServices(bundles);
            } finally {
                framework.stop();
                framework.waitForStop(STOP_MILLIS_MAX);
            }
        } catch (IOException | BundleException e) {
            throw new Refusal(Form.RAW, "cannot check the bundles: " + FailureText.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Refusal(Form.RAW, "interrupted");
        }
    }

    private static List<Bundle> install(Framework framework, Collection<Path> jars) throws Refusal {
        List<Bundle> bundles = new ArrayList<>();
        for (Path jar : jars) {
            try {
                bundles.add(framework.getBundleContext().installBundle("reference:" + jar.toUri()));
            } catch (BundleException e) {
                throw new Refusal(Form.RAW, "the framework rejects " + jar + ": " + e.getMessage());
            }
        }
        return bundles;
    }

    private static void requireResolved(List<Bundle> bundles, FrameworkWiring wiring) throws Refusal {
        if (wiring.resolveBundles(bundles)) {
            return;
        }
        List<String> unresolved = new ArrayList<>();
        List<String> causes = new ArrayList<>();
        for (Bundle bundle : bundles) {
            if (bundle.getState() == Bundle.INSTALLED) {
                unresolved.add(bundle.getSymbolicName() + " " + bundle.getVersion());
                List<String> missing = missing(bundle, wiring);
                if (!missing.isEmpty()) {
                    causes.add(bundle.getSymbolicName() + " cannot be resolved: missing " + String.join(", ", missing));
                }
            }
        }
        throw new Refusal(
                Form.RAW,
                causes.isEmpty()
                        ? String.join(", ", unresolved) + " cannot be resolved: two bundles have the same name, or"
                                + " their packages conflict"
                        : String.join("\n", causes) + "\nAdd what is missing with --bundle or --features.");
    }

    private static List<String> missing(Bundle bundle, FrameworkWiring wiring) {
        return bundle.adapt(BundleRevision.class).getDeclaredRequirements(null).stream()
                .filter(BundleCheck::isMandatory)
                .filter(requirement -> wiring.findProviders(requirement).isEmpty())
                .map(BundleCheck::describe)
                .toList();
    }

    private static boolean isMandatory(BundleRequirement requirement) {
        Map<String, String> directives = requirement.getDirectives();
        return directives.getOrDefault("resolution", "mandatory").equals("mandatory")
                && directives.getOrDefault("effective", "resolve").equals("resolve");
    }

    private static String describe(BundleRequirement requirement) {
        String filter = requirement.getDirectives().getOrDefault(Constants.FILTER_DIRECTIVE, "");
        Matcher found = PACKAGE.matcher(filter);
        if (!found.find()) {
            return requirement.getNamespace() + " " + filter;
        }
        String name = "package " + found.group(1);
        if (found.group(3) != null) {
            return name + " [" + found.group(2) + "," + found.group(3) + ")";
        }
        return found.group(2) == null ? name : name + " " + found.group(2);
    }

    private static void requireServices(List<Bundle> bundles) throws Refusal {
        List<String> missing = MemberBundles.missingServices(bundles);
        if (!missing.isEmpty()) {
            throw new Refusal(
                    Form.RAW,
                    "no bundle provides " + String.join(", ", missing) + ", which a member needs: add a provider of"
                            + " your own with --bundle, or do not leave out Quoin's in --features");
        }
    }

    private static void requireEngine(List<Bundle> bundles) throws Refusal {
        if (MemberBundles.has(bundles, "server") && bundles.stream().noneMatch(MemberBundles::mayBeEngine)) {
            throw new Refusal(
                    Form.RAW,
                    "a member needs a storage engine: add storage-xodus, storage-mvstore or storage-memory to"
                            + " --features, or an engine of your own with --bundle");
        }
    }
}
