package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.env.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A state that is read beside requests: who walks through all of it, and writes it somewhere, rests three times as long as it
 * works, and for longer where that would still be more than {@link #BYTES_PER_SECOND}. That leaves the processors and the disk to
 * those who wait for an answer.
 */
final class UnhurriedSnapshot implements BackendSnapshot {

    /** Threads that answer requests wait for its processor no longer than this. */
    private static final long WORK_NANOS_MAX = TimeUnit.MICROSECONDS.toNanos(500);

    private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final int RESTS = 3;

    /** At three times as much the log's syncs waited for 0.1 s, on a virtual disk. */
    static final long BYTES_PER_SECOND = 10L << 20;

    private final BackendSnapshot of;
    private final Clock clock;
    private final BooleanSupplier hurried;
    private final LongConsumer sleep;
    private long begunNanos;
    private long readBytes;

    /**
     * @param hurried whether somebody waits for the end now, so that there are no more rests
     * @param sleep lets the thread rest for so many nanoseconds
     */
    UnhurriedSnapshot(BackendSnapshot of, Clock clock, BooleanSupplier hurried, LongConsumer sleep) {
        this.of = of;
        this.clock = clock;
        this.hurried = hurried;
        this.sleep = sleep;
        this.begunNanos = clock.nanos();
    }

    private void rest() {
        long worked = clock.nanos() - begunNanos;
        if (worked >= WORK_NANOS_MAX && !hurried.getAsBoolean()) {
            long due = readBytes * TimeUnit.SECONDS.toNanos(1) / BYTES_PER_SECOND;
            sleep.accept(Math.min(REST_NANOS_MAX, Math.max(RESTS * worked, due - worked)));
            begunNanos = clock.nanos();
            readBytes = 0;
        }
    }

    private byte[] counted(byte[] read) {
        readBytes += read.length;
        return read;
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        return of.get(bucket, key);
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        Cursor cursor = of.scan(bucket, from, to);
        return new Cursor() {
            @Override
            public boolean next() throws BackendException {
                rest();
                return cursor.next();
            }

            @Override
            public byte[] key() {
                return counted(cursor.key());
            }

            @Override
            public byte[] value() {
                return counted(cursor.value());
            }

            @Override
            public void close() {
                cursor.close();
            }
        };
    }

    @Override
    public Lengths lengths(Bucket bucket) throws BackendException {
        Lengths lengths = of.lengths(bucket);
        return new Lengths() {
            @Override
            public boolean next() throws BackendException {
                rest();
                return lengths.next();
            }

            @Override
            public byte[] key() {
                return lengths.key();
            }

            @Override
            public int valueBytes() {
                return lengths.valueBytes();
            }

            @Override
            public void close() {
                lengths.close();
            }
        };
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        return of.count(bucket);
    }

    @Override
    public void close() {
        of.close();
    }
}
