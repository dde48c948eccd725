package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import dev.quoin.api.providers.CoreService;
import dev.quoin.common.manifest.BundleManifest;
import dev.quoin.operations.bundles.InstalledBundles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.osgi.framework.Bundle;

/**
 * A jar that is to be installed, or to replace a bundle.
 *
 * @param name its symbolic name
 * @param mayProvide whether it may provide a core service
 */
record CandidateJar(Path file, String name, String version, boolean mayProvide) {

    /** Reads a jar's manifest, and refuses one that is for another bundle. */
    static CandidateJar read(Path file, Bundle target) throws OperationException {
        CandidateJar jar = read(file);
        if (!jar.name.equals(InstalledBundles.name(target))) {
            throw new OperationException(
                    file + " is " + jar.name + ' ' + jar.version + ", not " + InstalledBundles.name(target),
                    "Check the bundle name and the jar.");
        }
        return jar;
    }

    static CandidateJar read(Path file) throws OperationException {
        if (!Files.isReadable(file)) {
            throw new OperationException(
                    "cannot read " + file,
                    "The jar must be on the member's machine and readable by the member's user.");
        }
        try {
            BundleManifest manifest = BundleManifest.read(file);
            String name = manifest.name()
                    .orElseThrow(() -> new OperationException(
                            file + " is not a bundle: its manifest has no Bundle-SymbolicName",
                            "Use the jar that the bundle's build produced. " + InstallWarnings.LAST_LINE));
            return new CandidateJar(file, name, manifest.version(), CoreService.mayBeProvidedBy(manifest::header));
        } catch (IOException e) {
            // Without its cause, whose stack trace the member would log.
            throw new OperationException(file + " is not a jar: " + e.getMessage(), "Pass the bundle's jar.");
        }
    }
}
