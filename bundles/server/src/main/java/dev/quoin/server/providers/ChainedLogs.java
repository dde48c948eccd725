package dev.quoin.server.providers;

import dev.quoin.api.forwarding.ForwardingWriteAheadLogs;
import dev.quoin.api.wal.SalvagedLog;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WalException;
import dev.quoin.api.wal.WriteAheadLogs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Forwards the default methods that a wrapper of the WAL has not implemented. They lock and repair the files, and the interface's own
 * versions do neither. So a call that ends in such a wrapper goes on with the provider below it.
 *
 * <p>That is safe for a wrapper that changes the entries. A repair copies the stored records as they are, and takes its state from the
 * store. It only compares the salvaged entries with that, and refuses if they differ.
 */
final class ChainedLogs extends ForwardingWriteAheadLogs {

    /** The providers in use, from the member's downwards. They may be called until this is closed. */
    record Chain(List<WriteAheadLogs> providers, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }

    private interface Repair<T> {
        T on(WriteAheadLogs logs) throws IOException;
    }

    private final WriteAheadLogs first;
    private final Supplier<Chain> chains;

    ChainedLogs(WriteAheadLogs first, Supplier<Chain> chains) {
        this.first = first;
        this.chains = chains;
    }

    @Override
    protected WriteAheadLogs delegate() {
        return first;
    }

    @Override
    public void checkUnused(Path directory) throws IOException {
        first.checkUnused(directory);
        try (Chain chain = chains.get()) {
            for (WriteAheadLogs logs : notReached(chain, "checkUnused")) {
                logs.checkUnused(directory);
            }
        }
    }

    @Override
    public Closeable lock(Path directory) throws IOException {
        try (Chain chain = chains.get()) {
            return lock(directory, first, notReached(chain, "lock"));
        }
    }

    private static Closeable lock(Path directory, WriteAheadLogs logs, List<WriteAheadLogs> others) throws IOException {
        Closeable upper = logs.lock(directory);
        if (others.isEmpty()) {
            return upper;
        }
        try {
            Closeable lower = lock(directory, others.get(0), others.subList(1, others.size()));
            return () -> {
                try (upper) {
                    lower.close();
                }
            };
        } catch (IOException | RuntimeException e) {
            upper.close();
            throw e;
        }
    }

    @Override
    public SalvagedLog salvage(Path directory, SnapshotMark from) throws IOException {
        return repair("salvage", logs -> logs.salvage(directory, from));
    }

    @Override
    public void beginAnew(Path directory, SnapshotMark from, SnapshotMark snapshot) throws IOException {
        repair("beginAnew", logs -> {
            logs.beginAnew(directory, from, snapshot);
            return logs;
        });
    }

    @Override
    public void beginBehind(Path directory, SnapshotMark from, SnapshotMark snapshot) throws IOException {
        repair("beginBehind", logs -> {
            logs.beginBehind(directory, from, snapshot);
            return logs;
        });
    }

    private <T> T repair(String method, Repair<T> repair) throws IOException {
        try (Chain chain = chains.get()) {
            WriteAheadLogs logs = first;
            for (WriteAheadLogs lower : notReached(chain, method)) {
                try {
                    return repair.on(logs);
                } catch (WalException e) {
                    // A wrapper that refuses the repair has the last word.
                    if (!(e.getCause() instanceof UnsupportedOperationException)) {
                        throw e;
                    }
                    logs = lower;
                }
            }
            return repair.on(logs);
        }
    }

    /** Returns the providers that come right after a wrapper without the method. */
    private static List<WriteAheadLogs> notReached(Chain chain, String method) {
        List<WriteAheadLogs> providers = chain.providers();
        List<WriteAheadLogs> found = new ArrayList<>();
        for (int i = 1; i < providers.size(); i++) {
            if (lacks(providers.get(i - 1), method)) {
                found.add(providers.get(i));
            }
        }
        return found;
    }

    private static boolean lacks(WriteAheadLogs wrapper, String name) {
        try {
            return Stream.of(wrapper.getClass().getMethods())
                    .anyMatch(method -> method.getDeclaringClass() == WriteAheadLogs.class
                            && method.getName().equals(name));
        } catch (NoClassDefFoundError optionalImport) {
            // Another of its methods names an absent class. The wrapper works all the same.
            return false;
        }
    }
}
