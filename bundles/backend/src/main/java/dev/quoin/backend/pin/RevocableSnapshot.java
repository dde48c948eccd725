package dev.quoin.backend.pin;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that any thread may revoke without waiting. The engine's snapshot is released as soon as no call is inside it, so a reader that
 * waits for its client holds nothing from then on. Later reads fail with the reason.
 */
public final class RevocableSnapshot implements BackendSnapshot {

    private final BackendSnapshot state;
    private final Runnable release;
    private final Set<Walk> walks = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable String> revoked = new AtomicReference<>();

    /** The calls that are inside {@link #state}, and one more until it is revoked. It never rises from 0. */
    private final AtomicInteger users = new AtomicInteger(1);

    private volatile Pins.@Nullable Pin pin;

    /** @param release releases {@code state} */
    public RevocableSnapshot(BackendSnapshot state, Runnable release) {
        this.state = state;
        this.release = release;
    }

    /** Takes over the pin that counts this snapshot. */
    void pinnedBy(Pins.Pin counted) {
        pin = counted;
        if (users.get() == 0) {
            counted.close();
        }
    }

    /** Makes later reads fail with this message. A second call does nothing. */
    void revoke(String message) {
        if (revoked.compareAndSet(null, message)) {
            leave();
        }
    }

    @Override
    public void close() {
        revoke("the snapshot is closed");
    }

    private void checkOpen() throws BackendException {
        String message = revoked.get();
        if (message != null) {
            throw new BackendException(message);
        }
    }

    private boolean tryEnter() {
        return revoked.get() == null && users.getAndUpdate(n -> n == 0 ? 0 : n + 1) > 0;
    }

    private void enter() throws BackendException {
        if (!tryEnter()) {
            throw new BackendException(String.valueOf(revoked.get()));
        }
    }

    private void leave() {
        if (users.decrementAndGet() > 0) {
            return;
        }
        try {
            walks.forEach(Walk::free);
        } finally {
            release.run();
            Pins.Pin counted = pin;
            if (counted != null) {
                counted.close();
            }
        }
    }

    private interface Read<T extends @Nullable Object> {
        T run() throws BackendException;
    }

    private <T extends @Nullable Object> T read(Read<T> read) throws BackendException {
        enter();
        try {
            return read.run();
        } finally {
            leave();
        }
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        return this.<byte @Nullable []>read(() -> state.get(bucket, key));
    }

    @Override
    public int valueBytes(Bucket bucket, byte[] key) throws BackendException {
        return read(() -> state.valueBytes(bucket, key));
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        return read(() -> state.count(bucket));
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        return read(() -> added(new ValueWalk(state.scan(bucket, from, to))));
    }

    @Override
    public Lengths lengths(Bucket bucket) throws BackendException {
        return read(() -> added(new LengthWalk(state.lengths(bucket))));
    }

    private <T extends Walk> T added(T walk) {
        walks.add(walk);
        return walk;
    }

    @Override
    public @Nullable StoreFiles files() throws BackendException {
        return this.<@Nullable StoreFiles>read(() -> {
            StoreFiles files = state.files();
            return files == null ? null : new RevocableFiles(files, files.format(), files.size());
        });
    }

    @Override
    public void forgetCached() throws BackendException {
        enter();
        try {
            state.forgetCached();
        } finally {
            leave();
        }
    }

    @Override
    public void throttle(long bytes) {
        Pins.Pin counted = pin;
        if (counted == null || !counted.isPressed()) {
            state.throttle(bytes);
        }
    }

    /** A cursor that keeps its current pair, because the engine's may be closed between two calls. */
    abstract class Walk {
        byte[] key = {};

        abstract boolean advance() throws BackendException;

        abstract void free();

        public boolean next() throws BackendException {
            enter();
            try {
                return advance();
            } finally {
                leave();
            }
        }

        public byte[] key() {
            return key;
        }

        public void close() {
            if (tryEnter()) {
                try {
                    if (walks.remove(this)) {
                        free();
                    }
                } finally {
                    leave();
                }
            }
        }
    }

    private final class ValueWalk extends Walk implements Cursor {
        private final Cursor stored;
        private byte[] value = {};

        ValueWalk(Cursor stored) {
            this.stored = stored;
        }

        @Override
        boolean advance() throws BackendException {
            if (!stored.next()) {
                return false;
            }
            key = stored.key();
            value = stored.value();
            return true;
        }

        @Override
        public byte[] value() {
            return value;
        }

        @Override
        void free() {
            stored.close();
        }
    }

    private final class LengthWalk extends Walk implements Lengths {
        private final Lengths stored;
        private int valueBytes;

        LengthWalk(Lengths stored) {
            this.stored = stored;
        }

        @Override
        boolean advance() throws BackendException {
            if (!stored.next()) {
                return false;
            }
            key = stored.key();
            valueBytes = stored.valueBytes();
            return true;
        }

        @Override
        public int valueBytes() {
            return valueBytes;
        }

        @Override
        void free() {
            stored.close();
        }
    }

    /** The visitor may wait for a slow link, so its time does not count as a call inside the snapshot. */
    private final class RevocableFiles implements StoreFiles {
        private final StoreFiles files;
        private final String format;
        private final long size;
        private boolean inside;

        RevocableFiles(StoreFiles files, String format, long size) {
            this.files = files;
            this.format = format;
            this.size = size;
        }

        @Override
        public String format() {
            return format;
        }

        @Override
        public long size() {
            return size;
        }

        @Override
        public void forEach(Visitor visitor) throws IOException {
            enter();
            inside = true;
            try {
                files.forEach((name, bytes, content) -> {
                    checkOpen();
                    inside = false;
                    leave();
                    visitor.file(name, bytes, new Content(content));
                    enter();
                    inside = true;
                });
            } finally {
                if (inside) {
                    leave();
                }
            }
        }
    }

    private final class Content implements ReadableByteChannel {
        private final ReadableByteChannel stored;

        Content(ReadableByteChannel stored) {
            this.stored = stored;
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            enter();
            try {
                return stored.read(target);
            } finally {
                leave();
            }
        }

        @Override
        public boolean isOpen() {
            return stored.isOpen();
        }

        @Override
        public void close() throws IOException {
            stored.close();
        }
    }
}
