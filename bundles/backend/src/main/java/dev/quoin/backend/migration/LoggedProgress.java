package dev.quoin.backend.migration;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.MoveProgress;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the progress of a migration that the configuration started. One thread. */
public final class LoggedProgress implements Consumer<MoveProgress> {

    private static final Logger log = LoggerFactory.getLogger(LoggedProgress.class);
    private static final long EVERY_MILLIS = 5_000;

    private long loggedMillis;

    @Override
    public void accept(MoveProgress progress) {
        if (!progress.step().isEnd() && progress.millis() - loggedMillis < EVERY_MILLIS) {
            return;
        }
        loggedMillis = progress.millis();
        log.atInfo()
                .addKeyValue("step", progress.step())
                .addKeyValue("keys", progress.keys())
                .addKeyValue("keys-total", progress.keysTotal())
                .addKeyValue("bytes", progress.bytes())
                .addKeyValue("bytes-per-second", progress.bytesPerSecond())
                .addKeyValue("millis-left", progress.millisLeft())
                .log("migrating the backend");
    }

    /** Logs the failure of a migration that the configuration started, since no caller waits for it. */
    public static void logFailure(Migration move) {
        BackendException failure = move.failure();
        if (failure != null) {
            log.warn(
                    "cannot switch to the configured storage-backend {}; staying on {} until the next start: {}",
                    move.to(),
                    move.from(),
                    failure.getMessage(),
                    failure);
        }
    }
}
