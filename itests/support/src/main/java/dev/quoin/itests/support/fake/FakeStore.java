package dev.quoin.itests.support.fake;

import dev.quoin.api.backend.StateStore;
import org.jspecify.annotations.Nullable;

/** A durable store without files, which takes values of any length, and never moves or fails. */
public interface FakeStore extends StateStore {
    @Override
    default int valueBytesMax() {
        return Integer.MAX_VALUE;
    }

    @Override
    default long totalSize() {
        return sizeOnDisk();
    }

    @Override
    default @Nullable String fileFormat() {
        return null;
    }

    @Override
    default boolean durable() {
        return true;
    }

    @Override
    default boolean moving() {
        return false;
    }

    @Override
    default void checkpointBy(Checkpoint checkpoint) {}

    @Override
    default boolean readFailed() {
        return false;
    }

    @Override
    default long writingMillis() {
        return 0;
    }
}
