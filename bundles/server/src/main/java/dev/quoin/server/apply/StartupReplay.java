package dev.quoin.server.apply;

import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.raft.Applier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies a member's log before the member runs. No client waits for an entry then, and nothing follows the applier's events. */
public final class StartupReplay implements Proposed, EntryApplier.ApplyEvents {
    private static final int BATCH_BYTES = 1 << 20;
    private static final int BATCH_ENTRIES = 1_024;

    /** Applies the entries in batches, because the list may read them from the disk, and may not fit on the heap. */
    public static void apply(Applier applier, List<Entry> entries) throws IOException {
        List<Entry> batch = new ArrayList<>();
        long bytes = 0;
        for (int at = 0; at < entries.size(); at++) {
            Entry entry = entries.get(at);
            batch.add(entry);
            bytes += entry.size();
            if (bytes >= BATCH_BYTES || batch.size() == BATCH_ENTRIES || at == entries.size() - 1) {
                applyBatch(applier, batch);
                batch = new ArrayList<>();
                bytes = 0;
            }
        }
    }

    private static void applyBatch(Applier applier, List<Entry> batch) throws IOException {
        try {
            applier.apply(batch);
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("cannot apply the log: " + e.getMessage(), e);
        }
    }

    @Override
    public @Nullable InternalRaftRequest request(long id) {
        return null;
    }

    @Override
    public void answer(long id, Outcome outcome) {}

    @Override
    public void answerConfChange(long id, Optional<String> refusal) {}

    @Override
    public void termBegan(long term) {}

    @Override
    public void applied(long index, long term, ConfState confState) {}

    @Override
    public void removed() {}

    @Override
    public void quotaExceeded(Runnable answer) {}
}
