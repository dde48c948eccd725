package dev.quoin.backend.engine;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreFiles;
import dev.quoin.common.errors.SafeCaller;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A snapshot of a {@link GuardedBackend}. */
record GuardedSnapshot(EngineCalls calls, BackendSnapshot state) implements BackendSnapshot {

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        return calls.<byte @Nullable []>call(() -> state.get(bucket, key));
    }

    @Override
    public int valueBytes(Bucket bucket, byte[] key) throws BackendException {
        return calls.call(() -> state.valueBytes(bucket, key));
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        return calls.call(() -> new GuardedCursor(calls, Objects.requireNonNull(state.scan(bucket, from, to))));
    }

    @Override
    public Lengths lengths(Bucket bucket) throws BackendException {
        return calls.call(() -> new GuardedLengths(calls, Objects.requireNonNull(state.lengths(bucket))));
    }

    @Override
    public @Nullable StoreFiles files() throws BackendException {
        StoreFiles files = calls.<@Nullable StoreFiles>call(state::files);
        return files == null ? null : calls.call(() -> new GuardedFiles(calls, files, files.format(), files.size()));
    }

    @Override
    public void forgetCached() throws BackendException {
        calls.run(state::forgetCached);
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        return calls.call(() -> state.count(bucket));
    }

    @Override
    public void close() {
        calls.runUnchecked(state::close);
    }

    private record GuardedCursor(EngineCalls calls, Cursor cursor) implements Cursor {

        @Override
        public boolean next() throws BackendException {
            return calls.call(cursor::next);
        }

        @Override
        public byte[] key() {
            return calls.callUnchecked(cursor::key);
        }

        @Override
        public byte[] value() {
            return calls.callUnchecked(cursor::value);
        }

        @Override
        public void close() {
            calls.runUnchecked(cursor::close);
        }
    }

    private record GuardedLengths(EngineCalls calls, Lengths cursor) implements Lengths {

        @Override
        public boolean next() throws BackendException {
            return calls.call(cursor::next);
        }

        @Override
        public byte[] key() {
            return calls.callUnchecked(cursor::key);
        }

        @Override
        public int valueBytes() {
            return calls.callUnchecked(cursor::valueBytes);
        }

        @Override
        public void close() {
            calls.runUnchecked(cursor::close);
        }
    }

    private record GuardedFiles(EngineCalls calls, StoreFiles files, String format, long size) implements StoreFiles {

        @Override
        public void forEach(Visitor visitor) throws IOException {
            SafeCaller.run(() -> files.forEach(visitor), e -> {
                throw e instanceof IOException declared ? declared : calls.translate(e);
            });
        }
    }
}
