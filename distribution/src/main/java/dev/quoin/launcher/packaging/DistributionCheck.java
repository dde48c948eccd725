package dev.quoin.launcher.packaging;

import dev.quoin.common.resolve.BundleCheck;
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
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.FrameworkWiring;

/** Resolves the bundles of a distribution in the framework that will run them. No bundle is started. */
final class DistributionCheck {
    private static final long STOP_MILLIS_MAX = 10_000;

    private DistributionCheck() {}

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
        BundleCheck check = BundleCheck.resolve(bundles, wiring);
        if (!check.passed()) {
            throw new Refusal(
                    Form.RAW,
                    check.describe("\n")
                            + (check.foundMissing() ? "\nAdd what is missing with --bundle or --features." : ""));
        }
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
