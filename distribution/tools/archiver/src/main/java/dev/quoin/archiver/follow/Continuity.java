package dev.quoin.archiver.follow;

import com.google.protobuf.ByteString;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Segments;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.archiver.store.Timeline.Request;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogPoint;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Proves that a member's log continues an archive's.
 *
 * <p>An index and a term do not: {@code --force-new-cluster} writes other entries under the same ones, and a restore counts anew.
 * But a request has a unique ID, and is appended to one log. So two logs with the same request at an index are equal up to it,
 * and if neither has an entry with data after it, they lead to the same state. The proof reads those entries from the member
 * again, and so needs nothing but {@code ReadLog}.
 *
 * <p>The proof is made after a start, an outage, a failover or an election. A new timeline begins if the member's log
 * differs, or if no member has the entries to compare, as a restarted member has only those after its last Raft
 * snapshot. In that case both timelines have the last write.
 *
 * <p>Logs cannot be compared across a gap. So a cluster that was restored or forced during a gap stays in the same
 * timeline, unless its index, term or revision has gone back, or its revision was bumped. No restore joins the two sides of a gap.
 */
final class Continuity {

    /** How many entries without data {@link #find} passes. */
    private static final int SEARCH_ENTRIES_MAX = 4_096;

    enum Verdict {
        CONTINUES,
        DIFFERS,
        /** The archive's last request is not known, or no member still has that entry. */
        UNKNOWN
    }

    /** @param member the one that the verdict is about; null if it is {@code UNKNOWN} */
    record Proof(Verdict verdict, @Nullable MemberTerm member) {}

    /** @param state {@code CONTINUES} if the member has all the entries, and {@code DIVERGED} if its log ends before the last */
    private record Scan(
            ReadLogResponse.State state,
            MemberTerm member,
            @Nullable Request last) {}

    @FunctionalInterface
    private interface Log {
        ReadLogResponse read(ReadLogRequest request) throws IOException;
    }

    private Continuity() {}

    /** @param last the archive's last request up to the entry {@code end} */
    static Proof prove(LogSource source, @Nullable Request last, long end) throws IOException {
        if (last == null || last.id() == 0) {
            return new Proof(Verdict.UNKNOWN, null);
        }
        Scan scan = scan(source::readIds, last.index() - 1, end);
        if (scan.state() == ReadLogResponse.State.COMPACTED) {
            return new Proof(Verdict.UNKNOWN, null);
        }
        return new Proof(last.equals(scan.last()) ? Verdict.CONTINUES : Verdict.DIFFERS, scan.member());
    }

    /**
     * Returns whether the log of the cluster that has just answered began above a revision. An entry adds at most one revision, so it
     * began at {@code revision - index} or later. A cluster that began above 0 was restored from a snapshot.
     */
    static boolean beganAbove(long revision, LogSource source, ReadLogResponse response) throws IOException {
        // Under load the header of a response is ahead of its index, so the index is taken from a later one.
        ReadLogResponse later = source.position();
        if (later.getHeader().getClusterId() != response.getHeader().getClusterId()) {
            throw new IOException("another cluster answered during the request");
        }
        return response.getHeader().getRevision() - later.getAppliedIndex() > revision;
    }

    /** The last request up to the entry that the current member has just named; null if the member no longer has it. */
    static @Nullable Request find(LogSource source, ReadLogResponse position) throws IOException {
        long end = position.getBatch().getLast().getIndex();
        for (long back = 1; back <= SEARCH_ENTRIES_MAX && back < end; back += 1 + back / 4) {
            Scan scan = scan(source::readIdsFromCurrent, end - back, end);
            if (!scan.member().equals(MemberTerm.of(position))) {
                throw new IOException("another member answered, or the leader changed, during the request");
            }
            if (scan.last() != null || scan.state() != ReadLogResponse.State.CONTINUES) {
                return scan.last();
            }
        }
        return null;
    }

    /** The last request of a timeline whose segments end with an entry, which may be later than the manifest's. */
    static @Nullable Request stored(ArchiveStore store, Catalog catalog, Timeline recorded, long end)
            throws IOException {
        for (ArchiveFile.Kind kind : List.of(ArchiveFile.Kind.LOG, ArchiveFile.Kind.GAP)) {
            for (ArchiveFile file : catalog.files(kind)) {
                if (file.last() == end && file.request() != null) {
                    return file.request();
                }
            }
        }
        // The names of format 2 have no request, so its segments are read.
        long known = recorded.lastRequest() == null ? 0 : recorded.index();
        long index = end;
        while (index > known) {
            Optional<ArchiveFile> segment =
                    catalog.segmentWith(index).filter(file -> file.key().isEmpty());
            if (segment.isEmpty()) {
                // A manifest of format 2 names the request only if it is in the last entry.
                return index <= recorded.index() && recorded.requestId() != 0
                        ? new Request(recorded.index(), recorded.requestId())
                        : null;
            }
            Request last = null;
            for (LogBatch batch : Segments.read(store, segment.get()).getBatchesList()) {
                last = last(batch, end, last);
            }
            if (last != null) {
                return last;
            }
            index = segment.get().first() - 1;
        }
        return recorded.lastRequest();
    }

    private static Scan scan(Log log, long after, long end) throws IOException {
        MemberTerm first = null;
        Request last = null;
        for (long index = after; ; ) {
            ReadLogResponse response = log.read(ReadLogRequest.newBuilder()
                    .setAfter(LogPoint.newBuilder().setIndex(index))
                    .build());
            MemberTerm member = MemberTerm.of(response);
            if (first != null && !first.equals(member)) {
                throw new IOException("another member answered, or the leader changed, during the request");
            }
            first = member;
            if (response.getState() != ReadLogResponse.State.CONTINUES) {
                return new Scan(response.getState(), member, null);
            }
            if (response.getBatch().getEntriesCount() == 0) {
                return new Scan(ReadLogResponse.State.DIVERGED, member, null);
            }
            last = last(response.getBatch(), end, last);
            index = response.getBatch().getLast().getIndex();
            if (index >= end) {
                return new Scan(ReadLogResponse.State.CONTINUES, member, last);
            }
        }
    }

    /** The last entry with data in a batch, up to an index; else {@code before}. */
    static @Nullable Request last(LogBatch batch, long end, @Nullable Request before) throws IOException {
        long first = batch.getLast().getIndex() - batch.getEntriesCount() + 1;
        for (long index = Math.min(end, batch.getLast().getIndex()); index >= first; index--) {
            ByteString data = batch.getEntries((int) (index - first)).getData();
            if (!data.isEmpty()) {
                return new Request(index, RequestIds.of(data.newCodedInput()));
            }
        }
        return before;
    }
}
