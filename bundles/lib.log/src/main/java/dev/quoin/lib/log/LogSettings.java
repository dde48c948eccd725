package dev.quoin.lib.log;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * What is logged, how and to where.
 *
 * @param level the lowest level written; of third-party loggers nothing below {@code warn} is written unless this is
 *     {@code debug}
 * @param form the form of a line
 * @param outputs {@code default} and {@code stderr}, {@code stdout}, {@link #JOURNAL}, or file paths; never empty
 * @param rotation how the files among the outputs are rotated; null for not at all
 */
public record LogSettings(
        LogLevel level,
        LineForm form,
        List<String> outputs,
        @Nullable LogRotation rotation) {

    /** System property: a name of {@link LogLevel}. */
    public static final String LEVEL = "dev.quoin.log.level";
    /** System property: a name of {@link LineForm}, in any case. */
    public static final String FORM = "dev.quoin.log.form";
    /** System property: outputs, separated by commas. */
    public static final String OUTPUTS = "dev.quoin.log.outputs";
    /** System property: the components of a {@link LogRotation}, separated by commas; empty for no rotation. */
    public static final String ROTATION = "dev.quoin.log.rotation";

    /** The output that stands for systemd's journal. */
    public static final String JOURNAL = "systemd/journal";

    /** System property: levels of single loggers or packages, such as {@code dev.quoin.wal=debug,dev.quoin.peer=error}. */
    public static final String LOGGER_LEVELS = "dev.quoin.log.loggers";

    /** What holds where nothing is set: etcd's defaults. */
    public static final LogSettings DEFAULT = new LogSettings(LogLevel.INFO, LineForm.JSON, List.of("default"));

    public LogSettings {
        outputs = List.copyOf(outputs);
        if (outputs.isEmpty()) {
            throw new IllegalArgumentException("no log output");
        }
    }

    /** Without rotation. */
    public LogSettings(LogLevel level, LineForm form, List<String> outputs) {
        this(level, form, outputs, null);
    }

    /** Reads the properties. An unknown name is silently treated as absent, since there is no log yet. */
    public static LogSettings from(Properties properties) {
        LogLevel level = LogLevel.named(properties.getProperty(LEVEL, "")).orElse(DEFAULT.level);
        String form = properties.getProperty(FORM, "").toUpperCase(Locale.ROOT);
        LineForm lineForm = Arrays.stream(LineForm.values())
                .filter(f -> f.name().equals(form))
                .findFirst()
                .orElse(DEFAULT.form);
        String outputs = properties.getProperty(OUTPUTS, "");
        return new LogSettings(
                level,
                lineForm,
                outputs.isBlank() ? DEFAULT.outputs : List.of(outputs.split(",")),
                LogRotation.decode(properties.getProperty(ROTATION, "")));
    }

    /** The same with another level. */
    public LogSettings withLevel(LogLevel other) {
        return new LogSettings(other, form, outputs, rotation);
    }

    /** Writes the properties, for the provider in the framework to read. */
    public void to(Properties properties) {
        properties.setProperty(LEVEL, level.lower());
        properties.setProperty(FORM, form.name());
        properties.setProperty(OUTPUTS, String.join(",", outputs));
        properties.setProperty(ROTATION, rotation == null ? "" : rotation.encoded());
    }
}
