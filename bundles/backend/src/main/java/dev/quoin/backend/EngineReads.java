package dev.quoin.backend;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.backend.checksum.RecordChecksum;
import dev.quoin.backend.engine.EngineFaultException;
import org.jspecify.annotations.Nullable;

/** Reads single values from an engine. */
final class EngineReads {
    private EngineReads() {}

    /** Reads a value and checks its checksum. {@code trial} counts the read if the engine is on trial. */
    static byte @Nullable [] get(BackendSnapshot engine, Bucket bucket, byte[] key, @Nullable CallCounter trial)
            throws BackendException {
        if (trial == null) {
            byte[] stored = engine.get(bucket, key);
            return stored == null ? null : RecordChecksum.strip(bucket, key, stored);
        }
        trial.count();
        trial.enter();
        try {
            return get(engine, bucket, key, null);
        } catch (BackendException e) {
            trial.failed(EngineFaultException.unwrap(e));
            throw e;
        } finally {
            trial.leave();
        }
    }
}
