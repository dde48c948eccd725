package dev.quoin.deploy.format;

import dev.quoin.common.manifest.BundleManifest;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * One bundle of a deployment.
 *
 * @param name its symbolic name
 * @param size the length of its jar in bytes
 * @param replaces the hashes of the distribution's jars that it may replace; empty if it is an additional bundle
 */
public record Artifact(String name, String version, String sha256, long size, List<String> replaces) {
    public static final long BYTES_MAX = 512L << 20;

    /** Describes a jar as an additional bundle. */
    public static Artifact of(Path jar) throws DeployException {
        if (!Files.isRegularFile(jar)) {
            throw new DeployException("the jar " + jar + (Files.exists(jar) ? " is not a file" : " does not exist"));
        }
        try {
            long size = Files.size(jar);
            if (size > BYTES_MAX) {
                throw new DeployException(
                        jar + " has " + size + " bytes; the limit for a jar is " + (BYTES_MAX >> 20) + " MiB");
            }
            BundleManifest manifest = BundleManifest.read(jar);
            String name = manifest.name()
                    .orElseThrow(() ->
                            new DeployException(jar + " is not a bundle: its manifest has no Bundle-SymbolicName"));
            if (manifest.isFragment()) {
                throw new DeployException(
                        jar + " is a fragment, which a running member cannot take; add it with quoin-distribution");
            }
            return new Artifact(name, manifest.version(), Sha256.of(jar), size, List.of());
        } catch (IOException e) {
            throw new DeployException("cannot read " + jar + " as a jar: " + FailureText.of(e, jar), e);
        }
    }

    public Artifact replacing(List<String> originals) {
        return new Artifact(name, version, sha256, size, originals);
    }

    /** Returns the name, the version and the beginning of the hash, for messages. */
    public String label() {
        return name + " " + version + " (" + sha256.substring(0, 12) + ")";
    }

    void validate() throws DeployException {
        if (!name.matches(Content.NAME) || !Sha256.isHash(sha256) || size <= 0 || size > BYTES_MAX) {
            throw new DeployException("the bundle " + name + " has an invalid name, hash or size");
        } else if (BundleManifest.isOsgiRuntime(name)) {
            throw new DeployException(
                    name
                            + " is part of the OSGi runtime, which cannot be changed while it runs; add it with quoin-distribution");
        }
    }
}
