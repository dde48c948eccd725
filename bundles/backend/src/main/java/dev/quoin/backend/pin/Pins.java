package dev.quoin.backend.pin;

import dev.quoin.api.backend.BackendSnapshot;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Ends whatever keeps a store's old data on the disk, before that data fills it. A <em>pin</em> is an open snapshot or a running
 * migration. Its cost is the growth of the store's unused bytes from their lowest point since it began, plus its own files. The end of an older
 * pin hides some of that growth, so all that has been written since it began counts too, as far as the store has unused bytes.
 *
 * <p>A pin that costs more than {@link #COST_BYTES_MIN} is ended when the store's files exceed their {@link #share}, or when the disk
 * has less than {@link #FREE_BYTES_MIN} free. Time does not count, so a reader of a quiet store may be as slow as it likes. A pin
 * on a store that a migration has replaced costs all of that store, and is ended only for lack of free space.
 *
 * <p>An engine may reuse space and never return it. So until the files grow during a pin, only what is in use and what the pin keeps
 * count against the share. Otherwise one ended read would end all later ones, and the defragmentation too.
 *
 * <p>One thread calls {@link #check}, and any thread may call the other methods.
 */
public final class Pins {

    /** Ending a cheaper pin would gain too little. An engine's own housekeeping may cause this much. */
    public static final long COST_BYTES_MIN = 16L << 20;

    /** Less than checkpoints and the WAL's readers leave free, so that those yield first, and more than NOSPACE needs. */
    public static final long FREE_BYTES_MIN = 96L << 20;

    /** A pin outlasts this many checks, because one batch of a compaction makes even the shortest read look costly. */
    public static final int SPARED_CHECKS = 3;

    /** An engine takes up to 2.3 times the quota without any pin. */
    private static final int SHARE_QUOTAS = 3;

    private static final long SHARE_EXTRA_BYTES = 64L << 20;

    private final LongSupplier quotaBytes;
    private final LongSupplier freeBytes;
    private final Supplier<Usage> usage;
    private final Set<Pin> open = ConcurrentHashMap.newKeySet();
    private volatile boolean costlyClosed;

    /**
     * What the active store takes.
     *
     * @param store the name of its directory
     * @param total its highest size in use, which exceeds a quota that was lowered
     * @param written the bytes of all batches since the store was opened
     */
    public record Usage(String store, long onDisk, long inUse, long total, long written) {
        long unused() {
            return onDisk - inUse;
        }
    }

    /** @param quotaBytes supplies the quota, or a negative number if there is none */
    public Pins(LongSupplier quotaBytes, LongSupplier freeBytes, Supplier<Usage> usage) {
        this.quotaBytes = quotaBytes;
        this.freeBytes = freeBytes;
        this.usage = usage;
    }

    /** Returns the bytes that the files of a store may take while it has a costly pin. */
    public static long share(long quotaBytes, long totalBytes) {
        boolean unlimited = quotaBytes < 0 || quotaBytes > Long.MAX_VALUE / (SHARE_QUOTAS + 1);
        return unlimited ? Long.MAX_VALUE : SHARE_QUOTAS * Math.max(quotaBytes, totalBytes) + SHARE_EXTRA_BYTES;
    }

    /**
     * Adds a pin, which the caller closes.
     *
     * @param ownBytes supplies the size of the pin's own files that grow with the store's writes
     * @param end is told once why the pin must end, in words that can follow "because"; it must not block
     */
    public Pin add(String store, LongSupplier ownBytes, Consumer<String> end) {
        Pin pin = new Pin(store, ownBytes, end);
        open.add(pin);
        return pin;
    }

    /** Takes over a snapshot of a store, and returns one whose reads fail once it has been ended. */
    public BackendSnapshot add(String store, BackendSnapshot snapshot) {
        RevocableSnapshot revocable = new RevocableSnapshot(snapshot, snapshot::close);
        revocable.pinnedBy(add(store, () -> 0, reason -> revocable.revoke("the read was ended because " + reason)));
        return revocable;
    }

    /**
     * Ends the pins that the disk cannot afford. Called after each batch, and every second without one.
     *
     * @return whether a costly pin has been closed since the last call, so that the engine has space to reclaim
     */
    public boolean check() {
        Usage now = usage.get();
        long share = share(quotaBytes.getAsLong(), now.total());
        long ownFiles = 0;
        boolean anyCostly = false;
        for (Pin pin : open) {
            ownFiles += pin.measure(now);
            anyCostly |= pin.isCostly();
        }
        long free = anyCostly ? freeBytes.getAsLong() : Long.MAX_VALUE;
        for (Pin pin : open) {
            pin.judge(pin.store.equals(now.store()) ? share : Long.MAX_VALUE, pin.storeBytes + ownFiles, free);
        }
        boolean reclaims = costlyClosed;
        if (reclaims) {
            costlyClosed = false;
        }
        return reclaims;
    }

    private static String mib(long bytes) {
        return (bytes >> 20) + " MiB";
    }

    /** One reader or migration. */
    public final class Pin implements AutoCloseable {
        private final String store;
        private final LongSupplier ownBytes;
        private final Consumer<String> end;
        private final Usage atStart = usage.get();

        /** From the start alone, each pin could add its cost to what an earlier one had kept. */
        private long lowestUnused = atStart.unused();

        private long lowestOnDisk = atStart.onDisk();

        /** What counts of the store's files against the share. */
        private long storeBytes;

        private volatile long cost;
        private volatile boolean pressed;
        private int checks;
        private boolean ended;

        private Pin(String store, LongSupplier ownBytes, Consumer<String> end) {
            this.store = store;
            this.ownBytes = ownBytes;
            this.end = end;
        }

        /** Returns whether it has used half of its room. A copy then ignores the copy rate, so that it ends in time. */
        public boolean isPressed() {
            return pressed;
        }

        private boolean isCostly() {
            return cost > COST_BYTES_MIN;
        }

        /** Updates the cost and {@link #storeBytes}, and returns the size of the pin's own files. */
        private long measure(Usage now) {
            long own = ownBytes.getAsLong();
            lowestUnused = Math.min(lowestUnused, now.unused());
            long written = Math.min(now.written() - atStart.written(), now.unused());
            long kept = Math.max(now.unused() - lowestUnused, written);
            lowestOnDisk = Math.min(lowestOnDisk, now.onDisk());
            storeBytes = now.onDisk() > lowestOnDisk ? now.onDisk() : Math.min(now.onDisk(), now.inUse() + kept);
            cost = own + (store.equals(now.store()) ? kept : atStart.onDisk());
            return own;
        }

        private void judge(long share, long files, long free) {
            checks = Math.min(checks, SPARED_CHECKS) + 1;
            long room = Math.min(share - files, free - FREE_BYTES_MIN);
            pressed = isCostly() && cost > room;
            if (isCostly() && room < 0 && checks > SPARED_CHECKS && !ended) {
                ended = true;
                end.accept("it kept " + mib(cost) + " of old data on the disk, "
                        + (files > share
                                ? "and the store may take only " + mib(share)
                                        + "; try again when less is written, or raise --quota-backend-bytes"
                                : "which has only " + mib(free)
                                        + " free; try again when less is written, or free some space"));
            }
        }

        @Override
        public void close() {
            if (open.remove(this) && isCostly()) {
                costlyClosed = true;
            }
        }
    }
}
