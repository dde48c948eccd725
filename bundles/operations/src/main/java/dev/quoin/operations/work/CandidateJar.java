package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import dev.quoin.api.providers.CoreService;
import dev.quoin.operations.bundles.InstalledBundles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;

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
        try (JarFile jar = new JarFile(file.toFile())) {
            Manifest manifest = jar.getManifest();
            Attributes attributes = manifest == null ? new Attributes() : manifest.getMainAttributes();
            String name = attributes.getValue(Constants.BUNDLE_SYMBOLICNAME);
            String version = attributes.getValue(Constants.BUNDLE_VERSION);
            if (name == null) {
                throw new OperationException(
                        file + " is not a bundle: its manifest has no Bundle-SymbolicName",
                        "Use the jar that the bundle's build produced. " + InstallWarnings.LAST_LINE);
            }
            int directives = name.indexOf(';');
            return new CandidateJar(
                    file,
                    (directives < 0 ? name : name.substring(0, directives)).strip(),
                    version == null ? "0.0.0" : version,
                    CoreService.mayBeProvidedBy(attributes::getValue));
        } catch (IOException e) {
            throw new OperationException(file + " is not a jar: " + e.getMessage(), "Pass the bundle's jar.", e);
        }
    }
}
