package dev.quoin.operations;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Karaf's directory {@code data/}, which {@code bin/karaf clean} deletes. */
final class KarafData {
    static final String PROPERTY = "karaf.data";

    private KarafData() {}

    /** A warning if the member's directory is inside it. {@code karafData} is null outside Karaf. */
    static Optional<String> warning(@Nullable String karafData, Path directory) {
        if (karafData == null
                || !directory
                        .toAbsolutePath()
                        .normalize()
                        .startsWith(Path.of(karafData).toAbsolutePath().normalize())) {
            return Optional.empty();
        }
        return Optional.of(
                "data-dir " + directory + " is deleted by 'bin/karaf clean'. To move it: quoin:bundle stop server;"
                        + " move the directory out of " + karafData + "; set data-dir in etc/dev.quoin.member.cfg and"
                        + " etc/dev.quoin.endpoint.cfg; when quoin:status shows the new directory, quoin:bundle start server");
    }
}
