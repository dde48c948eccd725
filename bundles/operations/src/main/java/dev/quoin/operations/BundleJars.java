package dev.quoin.operations;

import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.operations.Operations;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.operations.work.AddedBundles;
import dev.quoin.operations.work.Overrides;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.osgi.framework.Bundle;

/** Finds the jars of the installed bundles from their locations and from the directory of updates. */
record BundleJars(InstalledBundles bundles, AddedBundles added, Overrides overrides, Operations operations)
        implements ManagedBundles {
    @Override
    public boolean hosted() {
        return !added.isUsed();
    }

    @Override
    public Map<String, Jars> jars() {
        Map<String, Jars> jars = new TreeMap<>();
        for (Bundle bundle : bundles.list(true)) {
            String location = bundle.getLocation().replaceFirst("^reference:", "");
            if (!hosted() && location.startsWith("file:")) {
                Path installed = Path.of(URI.create(location));
                jars.put(
                        InstalledBundles.name(bundle),
                        new Jars(overrides.of(bundle).orElse(installed), added.contains(bundle) ? null : installed));
            }
        }
        return jars;
    }
}
