package dev.quoin.simulation;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.log.LogReader;
import dev.quoin.api.log.LogReaders;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;

/**
 * Wraps each member's WAL, to count the situations in which old entries are read from it, and to let some reads fail.
 *
 * <p>{@link LogOnDiskSimulationTest} fails if one of these situations never occurs.
 */
final class WalReads {

    /** The size of about five of the simulation's entries. */
    private static final int FEW_ENTRIES_BYTES = 600;

    private static final int READS_FOR_A_FAULT = 150;

    enum Situation {
        /** An entry that had left the heap was sent, and compared with the committed one. */
        ENTRY_SENT,
        /** The WAL has an earlier record of an entry that was read. */
        OVERWRITTEN_ENTRY,
        ACROSS_SEGMENTS,
        AFTER_PURGE,
        AFTER_INSTALLED_SNAPSHOT,
        /** An entry was read that the member's last process had written. */
        AFTER_RESTART,
        READ_FAILED,
        WRONG_ENTRY_READ,
        /** A member started with entries that were not all on the heap. */
        STREAMED_REPLAY
    }

    private final World world;
    private final Random random;
    private final Map<Situation, Long> counts = new EnumMap<>(Situation.class);
    private final Map<Machine, Observed> observed = new HashMap<>();

    WalReads(World world, Random random) {
        this.world = world;
        this.random = random;
    }

    /** Returns a seed of the thresholds that gives a cache and blocks of a few entries. */
    static long thresholdSeed(Random random) {
        while (true) {
            long seed = random.nextLong();
            ThreadThresholds.draw(seed);
            boolean tiny = Threshold.bytes("log-cache", Integer.MAX_VALUE).get() <= FEW_ENTRIES_BYTES
                    && Threshold.bytes("log-block", Integer.MAX_VALUE).get() <= FEW_ENTRIES_BYTES;
            ThreadThresholds.draw(0);
            if (tiny) {
                return seed;
            }
        }
    }

    Map<Situation, Long> counts() {
        return counts;
    }

    private void count(Situation situation, boolean occurs) {
        if (occurs) {
            counts.merge(situation, 1L, Long::sum);
        }
    }

    void sent(Machine sender, Message message) {
        Raft raft = sender.raft();
        for (Entry entry : message.type() == MessageType.APP && raft != null ? message.entries() : List.<Entry>of()) {
            count(
                    Situation.ENTRY_SENT,
                    entry.index() < raft.firstIndex() && world.invariants().knowsCommitted(entry.index()));
        }
    }

    /** Wraps the logs of a machine's new process. */
    WriteAheadLogs observe(Machine machine, WriteAheadLogs logs) {
        Observed disk = observed.computeIfAbsent(machine, Observed::new);
        Class<?>[] types = {WriteAheadLogs.class, LogReaders.class};
        return (WriteAheadLogs) Proxy.newProxyInstance(
                getClass().getClassLoader(), types, (proxy, method, arguments) -> {
                    Object result = call(logs, method, arguments);
                    return switch (method.getName()) {
                        case "create", "open" -> disk.watch((WriteAheadLog) result);
                        case "reader" -> disk.new Reader((LogReader) result, (Path) arguments[0]);
                        default -> result;
                    };
                });
    }

    private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** What has happened to one machine's WAL. */
    private final class Observed {
        private final Machine machine;
        private final TreeSet<Long> overwritten = new TreeSet<>();
        private long last;
        private long lastAtOpen;
        private boolean installed;

        Observed(Machine machine) {
            this.machine = machine;
        }

        WriteAheadLog watch(WriteAheadLog log) {
            last = 0;
            lastAtOpen = 0;
            installed = false;
            Class<?>[] types = {WriteAheadLog.class};
            return (WriteAheadLog) Proxy.newProxyInstance(
                    getClass().getClassLoader(), types, (proxy, method, arguments) -> {
                        Object result = call(log, method, arguments);
                        if (result instanceof LogContent content) {
                            opened(content);
                        } else if (method.getName().equals("save")) {
                            ((List<?>) arguments[1]).forEach(entry -> saved((Entry) entry));
                        } else if (method.getName().equals("saveMark")) {
                            installed |= ((SnapshotMark) arguments[0]).index() > last;
                        }
                        return result;
                    });
        }

        private void opened(LogContent content) {
            List<Entry> entries = content.entries();
            last = entries.isEmpty()
                    ? content.hardState().commit()
                    : entries.get(entries.size() - 1).index();
            lastAtOpen = last;
            count(Situation.STREAMED_REPLAY, entries.getClass().getName().startsWith("dev.quoin.wal."));
        }

        private void saved(Entry entry) {
            if (entry.index() <= last) {
                overwritten.add(entry.index());
            }
            last = entry.index();
        }

        private final class Reader implements LogReader {
            private final LogReader reader;
            private final Path directory;

            Reader(LogReader reader, Path directory) {
                this.reader = reader;
                this.directory = directory;
            }

            @Override
            public List<Entry> read(long term, long from, long to) throws IOException {
                List<Long> starts = machine.disk().list(directory).stream()
                        .filter(name -> name.endsWith(".wal"))
                        .map(name -> Long.parseLong(name.substring(17, 33), 16))
                        .toList();
                List<Entry> entries;
                try {
                    entries = new ArrayList<>(reader.read(term, from, to));
                } catch (IOException e) {
                    if (!machine.disk().purgedForSpace() && !machine.disk().broken() && !machine.lacksEntries()) {
                        world.failed(Violation.WAL_UNREADABLE, machine.name(), e);
                    }
                    throw e;
                }
                count(Situation.OVERWRITTEN_ENTRY, !overwritten.subSet(from, to).isEmpty());
                count(Situation.ACROSS_SEGMENTS, starts.stream().anyMatch(start -> from < start && start < to));
                count(Situation.AFTER_PURGE, starts.get(0) > 0);
                count(Situation.AFTER_INSTALLED_SNAPSHOT, installed);
                count(Situation.AFTER_RESTART, from <= lastAtOpen);
                if (!world.peace() && random.nextInt(READS_FOR_A_FAULT) == 0) {
                    spoil(entries);
                }
                return entries;
            }

            private void spoil(List<Entry> entries) throws IOException {
                if (random.nextBoolean()) {
                    count(Situation.READ_FAILED, true);
                    throw new IOException("injected fault: read " + directory);
                }
                int at = random.nextInt(entries.size());
                Entry entry = entries.get(at);
                byte[] data = Arrays.copyOf(entry.data(), Math.max(1, entry.size()));
                data[random.nextInt(data.length)] ^= 1;
                entries.set(at, new Entry(entry.type(), entry.term(), entry.index(), data));
                count(Situation.WRONG_ENTRY_READ, true);
            }

            @Override
            public void release(long index) throws IOException {
                reader.release(index);
            }

            @Override
            public void close() throws IOException {
                reader.close();
            }
        }
    }
}
