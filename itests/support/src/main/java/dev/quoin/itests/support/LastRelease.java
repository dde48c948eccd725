package dev.quoin.itests.support;

import java.nio.file.Files;
import java.nio.file.Path;

/** Quoin's last release, as {@code itests/compat/releases/build} builds it from the Git history. {@link Release} is a release of etcd. */
public final class LastRelease {
    /** The abbreviated commit. The scripts of the tests read it from this line. */
    public static final String COMMIT = "2f1fb79d";

    public static final String VERSION = "2.0.0";

    private LastRelease() {}

    /** Returns the release's distribution, to a test of a module in {@code itests}. */
    public static Path home() {
        Path home =
                Path.of("../compat/target/releases", COMMIT).toAbsolutePath().normalize();
        if (!Files.isDirectory(home)) {
            throw new IllegalStateException(home + " is missing: run itests/compat/releases/build");
        }
        return home;
    }
}
