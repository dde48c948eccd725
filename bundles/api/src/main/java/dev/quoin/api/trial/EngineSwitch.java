package dev.quoin.api.trial;

import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.StoreMove;
import java.time.Duration;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/** A service of {@code backend} that switches to a storage engine only after it has tried that engine. It is thread-safe. */
@ProviderType
public interface EngineSwitch {
    /**
     * Switches the storage engine with a trial. During the trial the old engine serves, and the new one takes every write too.
     * The progress shows the trial as the step {@code CHECK} without an estimate.
     *
     * @param calls counts the new engine's batches and failures during the trial
     */
    StoreMove switchTo(String engine, Duration trial, CallCounter calls, Consumer<MoveProgress> progress)
            throws MoveRefusedException;
}
