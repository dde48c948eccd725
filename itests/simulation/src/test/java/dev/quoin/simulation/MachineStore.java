package dev.quoin.simulation;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CopiedFiles;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.Disk;
import dev.quoin.env.fixture.Pairs;
import dev.quoin.itests.support.fake.FakeStore;
import dev.quoin.itests.support.fake.FakeTxn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A machine's storage engine. It outlives processes, and loses what its contract lets it lose. */
final class MachineStore implements ActiveBackend {

    private static final long RECORD_BYTES = 200;

    private final boolean durable;
    private final boolean filed;
    private @Nullable Disk disk;
    private @Nullable KeptStore kept;
    private @Nullable KeptStore lost;
    private @Nullable OpenStore left;
    private @Nullable OpenStore active;
    private boolean replaced;
    private @Nullable Supplier<DiskShares.Files> newFiles;

    /**
     * @param durable whether it keeps anything when its process ends
     * @param filed whether what it keeps can be had as files
     */
    MachineStore(boolean durable, boolean filed) {
        this.durable = durable;
        this.filed = filed;
    }

    /** Makes each store that is opened from now on count its files, if it is durable. */
    void countFiles(Supplier<DiskShares.Files> files) {
        newFiles = durable ? files : null;
    }

    /** A process begins, which sees the machine's disk so. */
    void mount(Disk present) {
        disk = present;
    }

    /** The process that had it open is gone; whether what it keeps ends before what was written. */
    boolean crash(Random random) {
        left = null;
        if (kept != null && durable) {
            return kept.crash(random);
        }
        kept = null;
        return false;
    }

    /** Everything is gone, while the log is intact; {@link #find()} brings it back. */
    void lose() {
        if (kept != null) {
            lost = kept;
            kept = null;
        }
    }

    /** As new. */
    void wipe() {
        kept = null;
        lost = null;
        replaced = false;
    }

    Pairs copy() {
        return Objects.requireNonNull(kept).pairs();
    }

    void replaceWith(Pairs pairs) {
        kept = new KeptStore(pairs.copy());
    }

    /** Whether it was lost and not found again. */
    boolean lost() {
        return lost != null;
    }

    /** Whether a leader's snapshot took its place: what is in it was never in the log. */
    boolean replaced() {
        return replaced;
    }

    /** The member got over the loss. */
    void rebuilt() {
        lost = null;
    }

    /** An operator brings back what was lost. */
    void find() {
        if (lost != null) {
            kept = lost;
            lost = null;
        }
    }

    @Override
    public StateStore open(Path snapDirectory) {
        OpenStore before = left;
        left = null;
        if (before != null) {
            return before;
        }
        KeptStore opened = kept == null ? new KeptStore(new Pairs()) : kept;
        kept = opened;
        active = new OpenStore(opened, filed);
        return active;
    }

    /** Nothing is synced by that. */
    @Override
    public void leaveOpen(StateStore ended, Path snapDirectory) {
        left = (OpenStore) ended;
    }

    @Override
    public StateStore openNext(Path snapDirectory) {
        return new OpenStore(new KeptStore(new Pairs()), filed);
    }

    @Override
    public StateStore openNext(Path snapDirectory, CopiedFiles files) throws BackendException {
        if (!filed) {
            throw new AssertionError("such files cannot be had");
        }
        replaced = true;
        try {
            return new OpenStore(
                    new KeptStore(FiledPairs.read(Objects.requireNonNull(disk, "no process"), files.directory())),
                    true);
        } catch (IOException e) {
            throw new BackendException("no store: " + e.getMessage(), e);
        }
    }

    @Override
    public void activate(StateStore next) {
        KeptStore whole = ((OpenStore) next).kept;
        // A start that rebuilds the store has closed the one before.
        replaced |= active != null && !active.closed;
        active = (OpenStore) next;
        whole.sync();
        kept = whole;
    }

    @Override
    public boolean exists(Path snapDirectory) {
        if (disk != null && !disk.exists(snapDirectory)) {
            // The store went with its directory, which was set aside.
            wipe();
        }
        return kept != null;
    }

    @Override
    public void discard(Path snapDirectory) {
        left = null;
        kept = null;
    }

    @Override
    public boolean durable(Path snapDirectory) {
        return durable;
    }

    private final class OpenStore implements FakeStore {

        private final KeptStore kept;
        private final boolean filed;
        private final Pairs live;
        private final DiskShares.@Nullable Files files = newFiles == null ? null : newFiles.get();
        private @Nullable Txn open;
        private boolean closed;

        OpenStore(KeptStore kept, boolean filed) {
            this.kept = kept;
            this.filed = filed;
            this.live = kept.pairs();
        }

        @Override
        public StoreTxn begin() {
            if (open != null) {
                throw new IllegalStateException("a transaction is open, and there is no other thread to end it");
            }
            open = new Txn();
            return open;
        }

        private final class Txn implements FakeTxn {

            private final List<KeptStore.Write> writes = new ArrayList<>();

            @Override
            public void put(Bucket bucket, byte[] key, byte[] value) {
                add(new KeptStore.Write(bucket, key, value));
            }

            @Override
            public void append(Bucket bucket, byte[] key, byte[] value) {
                put(bucket, key, value);
            }

            @Override
            public void delete(Bucket bucket, byte[] key) {
                add(new KeptStore.Write(bucket, key, null));
            }

            private void add(KeptStore.Write write) {
                write.applyTo(live);
                writes.add(write);
            }

            @Override
            public void end() {
                open = null;
                kept.ended(writes);
                if (files != null) {
                    files.written(OpenStore.this);
                }
            }
        }

        @Override
        public byte @Nullable [] get(Bucket bucket, byte[] key) {
            return live.get(bucket, key);
        }

        @Override
        public BackendSnapshot pin() {
            BackendSnapshot state = filed ? new FiledPairs(live.copy()) : live.copy();
            return files == null ? state : files.pin(state);
        }

        @Override
        public void checkpointBy(Checkpoint checkpoint) {
            if (files != null) {
                files.serve();
            }
        }

        @Override
        public @Nullable String fileFormat() {
            return filed ? FiledPairs.FORMAT : null;
        }

        @Override
        public void commit(Durability durability) {
            if (durability == Durability.SYNCED) {
                kept.sync();
            }
        }

        @Override
        public long sizeOnDisk() {
            return RECORD_BYTES * live.count(Bucket.KEY);
        }

        @Override
        public long sizeInUse() {
            return sizeOnDisk();
        }

        @Override
        public void reclaim() {
            // There is nothing to give back.
        }

        @Override
        public void defragment(long nanosLeft, LongConsumer progress) {
            // There is nothing to give back.
        }

        @Override
        public boolean durable() {
            return durable;
        }

        @Override
        public String engine() {
            return "simulated";
        }

        @Override
        public @Nullable BackendException failure() {
            return null;
        }

        @Override
        public void close() {
            closed = true;
            kept.sync();
        }
    }
}
