package dev.quoin.launcher.flags;

import dev.quoin.lib.log.LineForm;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.lib.log.LogSettings;
import dev.quoin.settings.flags.Settings;
import java.util.List;

/**
 * Derives the {@link LogSettings} from the flags.
 *
 * <p>These flags are in no configuration, because the first line is logged before there is a Config Admin. The launcher
 * passes the settings as system properties instead.
 */
final class LogChoice {
    private LogChoice() {}

    static LogSettings of(Settings settings) throws Refusal {
        LogLevel level = settings.isOn("debug")
                ? LogLevel.DEBUG
                : LogLevel.named(settings.text("log-level")).orElse(LogLevel.INFO);
        List<String> given = settings.list("log-outputs");
        List<String> outputs = given.isEmpty() ? List.of("default") : given;
        return new LogSettings(level, form(settings), outputs, RotationFlags.of(settings, outputs));
    }

    private static LineForm form(Settings settings) {
        if (settings.level().hasCapnslog()) {
            return settings.text("logger").equals("zap") ? LineForm.JSON_MILLIS : LineForm.CAPNSLOG;
        }
        return settings.text("log-format").equals("console") ? LineForm.CONSOLE : LineForm.JSON;
    }
}
