package dev.quoin.itests.support;

import java.nio.file.Path;
import java.util.Objects;

/** The distribution under test. Its build has made the class cache that an installation has. */
public final class Distribution {

    public static final Path HOME =
            Path.of(Objects.requireNonNull(System.getProperty("quoin.home"))).normalize();

    private Distribution() {}

    /** A program in its {@code bin}. */
    public static Path program(String name) {
        return HOME.resolve("bin").resolve(name);
    }
}
