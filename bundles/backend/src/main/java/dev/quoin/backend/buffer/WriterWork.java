package dev.quoin.backend.buffer;

import dev.quoin.api.backend.BackendException;

/** What the writer thread is to do next. */
public sealed interface WriterWork {

    record Apply(WriteBuffer batch) implements WriterWork {}

    /** Sync the engine, which has applied the batches up to {@code number}. */
    record Sync(long number) implements WriterWork {}

    /** Pass on the hint that space can be reclaimed. */
    record Reclaim() implements WriterWork {}

    /** Nothing happened for a while: take a new snapshot, so that the engine can reclaim what the old one pins. */
    record Refresh() implements WriterWork {}

    record Run(BoundaryTask task) implements WriterWork {}

    record Stop() implements WriterWork {}

    /** A task to run on the writer thread, between two batches. */
    interface BoundaryTask {
        void run() throws BackendException;
    }
}
