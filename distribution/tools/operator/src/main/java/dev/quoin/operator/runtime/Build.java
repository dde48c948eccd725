package dev.quoin.operator.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/** The version and the Git revision of this build. */
public final class Build {
    private Build() {}

    /** Empty if the build did not record it. */
    public static String property(String name) {
        Properties build = new Properties();
        try (InputStream file =
                Objects.requireNonNull(Build.class.getResourceAsStream("/dev/quoin/operator/build.properties"))) {
            build.load(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return build.getProperty(name, "");
    }
}
