package dev.quoin.settings.flags;

import dev.quoin.api.release.Releases;
import java.util.Arrays;
import java.util.Optional;

/** The etcd versions to behave as. */
public enum Level {
    V3_3("3.3", Releases.V3_3),
    V3_4("3.4", Releases.V3_4),
    V3_5("3.5", Releases.V3_5),
    V3_6("3.6", Releases.V3_6),
    V3_7("3.7", Releases.V3_7);

    /** What holds where neither a flag nor a data directory nor a cluster says another. */
    public static final Level DEFAULT = V3_5;

    private final String text;
    private final String announced;

    Level(String text, String announced) {
        this.text = text;
        this.announced = announced;
    }

    /** The version that {@code --version} prints. */
    public String announced() {
        return announced;
    }

    /** Whether this release logs with capnslog unless {@code --logger=zap} is given. */
    public boolean hasCapnslog() {
        return compareTo(V3_4) <= 0;
    }

    @Override
    public String toString() {
        return text;
    }

    public static Optional<Level> named(String text) {
        return Arrays.stream(values()).filter(level -> level.text.equals(text)).findFirst();
    }
}
