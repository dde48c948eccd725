package dev.quoin.lib.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.osgi.service.log.FormatterLogger;
import org.osgi.service.log.LogService;
import org.osgi.service.log.Logger;

final class OsgiLogTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(LineForm.class)
    @SuppressWarnings("deprecation") // Config Admin calls LogService.log
    void writesErrorsAndWarningsOnceAndNoDebugLines(LineForm form) throws IOException {
        Path file = directory.resolve("log");
        try (EtcdLog log = EtcdLog.open(new LogSettings(LogLevel.DEBUG, form, List.of(file.toString())))) {
            LogService service = OsgiLog.service(new EtcdLogger("org.apache.felix.scr", log));
            Logger logger = service.getLogger("a.Component", Logger.class);
            logger.error("cannot create {}", "it", new IllegalStateException("broken"));
            logger.error("cannot create {}", "it", new IllegalStateException("broken"));
            logger.debug("password=secret");
            service.getLogger("other", FormatterLogger.class).warn("%d left", 3);
            service.log(LogService.LOG_WARNING, "by number");
            service.log(LogService.LOG_DEBUG, "password=secret");
        }
        assertThat(Files.readString(file))
                .containsOnlyOnce("cannot create it")
                .contains("broken", "3 left", "by number")
                .doesNotContain("secret");
    }

    @Test
    void aRepeatedMessageIsAdmittedAgainAfterTenSeconds() {
        AtomicLong now = new AtomicLong();
        RepeatedLines repeats = new RepeatedLines(now::get);
        assertThat(repeats.admits("a")).isTrue();
        now.set(TimeUnit.SECONDS.toNanos(9));
        assertThat(repeats.admits("a")).isFalse();
        now.set(TimeUnit.SECONDS.toNanos(10));
        assertThat(repeats.admits("a")).isTrue();
    }
}
