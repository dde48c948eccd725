package dev.quoin.launcher.framework;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.osgi.framework.Constants;

/**
 * The identity that a jar's manifest gives to its bundle.
 *
 * @param library whether several versions of the bundle may run side by side, each for its own importers
 */
public record BundleName(String symbolicName, String version, boolean library) {

    /** Refuses a file that is no bundle. */
    public static BundleName of(Path jar) throws Refusal {
        try (JarFile file = new JarFile(jar.toFile())) {
            Manifest manifest = file.getManifest();
            Attributes headers = manifest == null ? new Attributes() : manifest.getMainAttributes();
            String name = headers.getValue(Constants.BUNDLE_SYMBOLICNAME);
            if (name == null) {
                throw new Refusal(Form.RAW, jar + " is not a bundle: its manifest has no Bundle-SymbolicName");
            }
            return new BundleName(
                    name.split(";", 2)[0].strip(),
                    Objects.requireNonNullElse(headers.getValue(Constants.BUNDLE_VERSION), "0.0.0")
                            .strip(),
                    headers.getValue(Constants.EXPORT_PACKAGE) != null
                            && !name.matches(".*;\\s*singleton\\s*:=\\s*\"?true.*"));
        } catch (IOException e) {
            throw new Refusal(Form.RAW, "cannot read " + jar + ": " + FailureText.of(e, jar));
        }
    }

    /** Whether this bundle takes the place of another, instead of running beside it. */
    public boolean replaces(BundleName other) {
        return symbolicName.equals(other.symbolicName) && (!other.library || version.equals(other.version));
    }
}
