package dev.quoin.api.trial;

import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.StoreMove;
import java.time.Duration;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/** An extension of the service {@code Backends}. */
@ProviderType
public interface EngineTrial {
    /**
     * Switches the storage engine with a trial. During the trial the new engine serves, while the old one takes every write too and
     * remains the one that a restart opens. There is no trial unless both engines are durable.
     *
     * @param calls counts the new engine's reads and batches during the trial
     */
    StoreMove switchTo(String engine, Duration trial, CallCounter calls, Consumer<MoveProgress> progress)
            throws MoveRefusedException;
}
