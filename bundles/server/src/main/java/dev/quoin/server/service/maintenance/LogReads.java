package dev.quoin.server.service.maintenance;

import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.env.Clock;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogEntry;
import dev.quoin.rpc.archive.LogPoint;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.apply.AppliedHashes;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.ApplyTimes;
import dev.quoin.server.apply.ArchivedEntries;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.raft.WalSource.Slice;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/** Serves a continuous backup from the log, on the heap or in the WAL. Nothing is copied or queued for a reader. */
public final class LogReads {

    private static final int ENTRIES_MAX = 8_192;

    /** A response ends with the entry that reaches this size. */
    private static final int BYTES_MAX = 1 << 20;

    private final State state;
    private final RaftLoop loop;
    private final ReadIndexes reads;
    private final Workers workers;
    private final Supplier<ResponseHeader> header;
    private final Clock clock;

    public record State(AppliedIndex applied, AppliedHashes hashes, ApplyTimes times, AuthStore auth) {}

    public LogReads(
            State state,
            RaftLoop loop,
            ReadIndexes reads,
            Workers workers,
            Supplier<ResponseHeader> header,
            Clock clock) {
        this.state = state;
        this.loop = loop;
        this.reads = reads;
        this.workers = workers;
        this.header = header;
        this.clock = clock;
    }

    void read(ReadLogRequest request, Reply<ReadLogResponse> reply) {
        long after = request.getAfter().getIndex();
        if (after < 0) {
            reply.failed(new MemberException(EtcdError.Code.INVALID_ARGUMENT, "etcdserver: the index is out of range"));
        } else if (after > 0 && after < state.applied().get() - ENTRIES_MAX) {
            serve(request, 0, reply);
        } else {
            // A member that is cut off must not report that nothing has happened.
            long asked = clock.wallMillis();
            reads.whenLinearizable(reply, () -> serve(request, asked - 1, reply));
        }
    }

    private void serve(ReadLogRequest request, long currentAt, Reply<ReadLogResponse> reply) {
        long applied = state.applied().get();
        long after = request.hasAfter() ? request.getAfter().getIndex() : applied;
        loop.inspect(raft -> {
            Supplier<Slice> slice = after > Math.min(applied, raft.lastIndex())
                    ? () -> Slice.GONE
                    : loop.source().slice(raft, after, Math.min(applied, after + ENTRIES_MAX));
            workers.read(reply, () -> respond(request, after, slice.get(), applied, currentAt));
        });
    }

    private ReadLogResponse respond(ReadLogRequest request, long after, Slice slice, long applied, long currentAt)
            throws IOException {
        ReadLogResponse.Builder response =
                ReadLogResponse.newBuilder().setHeader(header.get()).setAppliedIndex(applied);
        List<Entry> entries = slice.entries();
        LogPoint.Builder start = LogPoint.newBuilder().setIndex(after).setTerm(slice.term());
        boolean held = !entries.isEmpty() && entries.get(0).index() == after;
        if (held) {
            start.setRequestId(ArchivedEntries.requestId(entries.get(0)));
            entries = entries.subList(1, entries.size());
        }
        LogPoint known = request.getAfter();
        if (after > applied
                || known.getTerm() > response.getHeader().getRaftTerm()
                || differ(known, start.build(), held)) {
            return response.setState(ReadLogResponse.State.DIVERGED).build();
        }
        if (slice.term() == 0) {
            return response.setState(ReadLogResponse.State.COMPACTED).build();
        }
        if (request.hasAfter()) {
            loop.source().log().holdForBackup(after);
        }
        LogBatch batch = batch(start.build(), entries);
        return response.setBatch(batch)
                .setCompleteUntil(batch.getLast().getIndex() == applied ? currentAt : 0)
                .build();
    }

    /**
     * A 0 in the reader's point is unknown. In an entry that this member holds it means no request, as in the changes of membership
     * that {@code --force-new-cluster} writes in the old term.
     */
    static boolean differ(LogPoint known, LogPoint own, boolean held) {
        return (known.getTerm() != 0 && own.getTerm() != 0 && known.getTerm() != own.getTerm())
                || (known.getRequestId() != 0 && held && known.getRequestId() != own.getRequestId());
    }

    private LogBatch batch(LogPoint start, List<Entry> entries) throws IOException {
        LogBatch.Builder batch = LogBatch.newBuilder().setLast(start);
        long now = clock.wallMillis();
        long bytes = 0;
        for (int i = 0; i < entries.size() && bytes < BYTES_MAX; i++) {
            Entry entry = entries.get(i);
            bytes += entry.size();
            batch.addEntries(LogEntry.newBuilder()
                    .setTime(state.times().of(entry.index(), now))
                    .setData(ArchivedEntries.data(entry, state.auth()::hash)));
        }
        if (batch.getEntriesCount() > 0) {
            Entry last = entries.get(batch.getEntriesCount() - 1);
            batch.setLast(LogPoint.newBuilder()
                    .setIndex(last.index())
                    .setTerm(last.term())
                    .setRequestId(ArchivedEntries.requestId(last)));
        }
        AppliedHashes.Applied after = state.hashes().at(batch.getLast().getIndex());
        return batch.setRevision(after == null ? 0 : after.hash().revision()).build();
    }
}
