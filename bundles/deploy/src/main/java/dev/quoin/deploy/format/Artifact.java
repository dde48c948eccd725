package dev.quoin.deploy.format;

import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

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
            Attributes headers = headers(jar);
            String name = headers.getValue("Bundle-SymbolicName");
            if (name == null) {
                throw new DeployException(jar + " is not a bundle: its manifest has no Bundle-SymbolicName");
            } else if (headers.getValue("Fragment-Host") != null) {
                throw new DeployException(
                        jar + " is a fragment, which a running member cannot take; add it with quoin-distribution");
            }
            String version = Objects.requireNonNullElse(headers.getValue("Bundle-Version"), "0.0.0");
            return new Artifact(name.split(";", -1)[0].strip(), version.strip(), Sha256.of(jar), size, List.of());
        } catch (IOException e) {
            throw new DeployException("cannot read " + jar + " as a jar: " + FailureText.of(e, jar), e);
        }
    }

    /** Returns the main attributes of a jar's manifest. */
    public static Attributes headers(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile(), false)) {
            Manifest manifest = file.getManifest();
            return manifest == null ? new Attributes() : manifest.getMainAttributes();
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
        } else if (name.matches("org\\.apache\\.felix\\..*|org\\.osgi\\..*")) {
            throw new DeployException(
                    name
                            + " is part of the OSGi runtime, which cannot be changed while it runs; add it with quoin-distribution");
        }
    }
}
