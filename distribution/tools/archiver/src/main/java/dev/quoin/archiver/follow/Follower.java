package dev.quoin.archiver.follow;

import com.google.protobuf.ByteString;
import dev.quoin.api.env.Clock;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Checksums;
import dev.quoin.archiver.store.ClockError;
import dev.quoin.archiver.store.DamagedFileException;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Position;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.rpc.archive.LogPoint;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An archiver's place in the log, and one step from it. Every step can be repeated after a failure. One thread. */
final class Follower {

    private static final long FLUSH_NANOS = Duration.ofSeconds(2).toNanos();

    /** Segments that cannot be deleted are not merged, so fewer are written. */
    private static final long UNMERGED_FLUSH_NANOS = Duration.ofSeconds(10).toNanos();

    /** While earlier segments wait in the spool, another one would not be stored any sooner. */
    private static final long BACKLOG_FLUSH_NANOS = Duration.ofMinutes(1).toNanos();

    /** After this time without a response the member may have been restored, with the ID and term that it had. */
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** A batch below this size is not followed by another request at once. */
    private static final int BUSY_BYTES = 256 << 10;

    private final Spool spool;
    private final MergedParts parts;
    private final ProgressRecorder recorder;
    private final LogSource source;
    private final Bases bases;
    private final Inspections inspections;
    private final Archiver.Settings settings;
    private final Clock clock;
    private final Consumer<String> log;
    private final ManifestWriter manifest;
    private final Clocks clocks;
    private final long retention;
    private Owner owner;
    private Hashes hashes;
    private LateEntries late;
    private SegmentWriter segments;

    /** The stored log has no hole after this entry. */
    private long start;

    private LogPoint received;
    private Timeline.@Nullable Request lastRequest;

    /** The member whose log is known to continue {@link #received}. */
    private @Nullable MemberTerm proven;

    private boolean reachable = true;
    private long receivedUntil;
    private long readAt;
    private long flushedAt;

    /** The index that the stored log must reach for the hash that was answered; 0 while there is none. */
    private long hashIndex;

    private long gaps;
    private String endpoint = "";

    /** Finds where the archive ends. It writes nothing to a directory, so that a full disk does not keep it from pruning. */
    Follower(ArchiveStore store, Archiver.Run run, Archiver.Settings settings, Consumer<String> log)
            throws IOException {
        spool = run.spool;
        parts = run.parts;
        source = run.source;
        bases = run.bases;
        clock = run.clock;
        this.settings = settings;
        this.log = log;

        Opening opened = Opening.of(store, source, settings, log);
        Catalog catalog = opened.catalog();
        manifest = opened.manifest();
        owner = opened.owner();
        Manifest found = manifest.get();
        Timeline timeline = found.current();
        long began = clock.nanos();
        long uptime = catalog.uptime();
        manifest.countUptime(() -> uptime + TimeUnit.NANOSECONDS.toMillis(clock.nanos() - began));
        clocks = new Clocks(clock, found.clockErrors(), timeline.completeUntil(), log);
        late = new LateEntries(source, clocks, timeline.term());
        retention = settings.retentionMillis(found);
        readAt = began;
        flushedAt = began - UNMERGED_FLUSH_NANOS;
        recorder = new ProgressRecorder(manifest, retention, clock);
        Point end = catalog.end();
        start = Math.max(end.index(), timeline.index());
        received = timeline.index() == start
                ? timeline.last()
                : LogPoint.newBuilder().setIndex(start).build();
        segments = new SegmentWriter(spool, parts, owner, new Point(start, end.revision(), end.time()));
        hashes = new Hashes(end.index() == 0 ? null : timeline.hash(), clock);
        if (end.index() == 0) {
            moveTo(opened.position(), Continuity.find(source, opened.position()));
        } else {
            receivedUntil = timeline.completeUntil();
            recorder.resume(new ProgressRecorder.Stored(owner.timeline(), segments.flushed(), receivedUntil));
            resume(store, catalog, timeline);
        }
        inspections = new Inspections(spool, manifest, clock, run.failures);
        log.accept("the retention is " + ClockError.describe(retention)
                + (owner.key() == null ? "" : "; encrypting with the key " + owner.keyId()));
    }

    /** Goes on from the newest base, unless a file after it is lost, or it has another key. */
    private void resume(ArchiveStore store, Catalog catalog, Timeline timeline) throws IOException {
        Optional<ArchiveFile> last = catalog.segmentWith(start);
        try {
            lastRequest = Continuity.stored(store, catalog, timeline, start);
            if (last.isPresent() && !Checksums.intact(store, last.get())) {
                throw new DamagedFileException(last.get(), "it does not match its checksum");
            }
        } catch (DamagedFileException e) {
            log.accept(String.valueOf(e.getMessage()));
            return;
        }
        bases.resume(catalog, start, owner.keyId());
    }

    private static long clusterOf(ReadLogResponse response) {
        return response.getHeader().getClusterId();
    }

    /** Returns whether there is more to read at once. */
    boolean advance(Pruner pruner) throws IOException, InterruptedException {
        if (reachable && settings.deletes()) {
            pruner.pruneIfDue(manifest, retention);
        }
        store();
        if (spool.isFull()) {
            return false;
        }

        boolean hashed = hashes.answered();
        long sent = clock.nanos();
        ReadLogResponse response = read();
        Opening.requireSuccessor(owner.clusterId(), response, source, settings);
        if (response.getCompleteUntil() > 0 && clocks.observe(source.endpoint(), response.getCompleteUntil(), sent)) {
            // A replay up to a time stops at the first later entry, so the times from here on need a base of their own.
            bases.request();
        }
        if (!continues(response) || !late.accept(response, received.getTerm(), receivedUntil)) {
            return true;
        }
        if (!source.endpoint().equals(endpoint)) {
            endpoint = source.endpoint();
            clocks.memberChanged();
            log.accept("following cluster " + Long.toHexString(owner.clusterId()) + " at " + endpoint + " after entry "
                    + received.getIndex() + " of timeline " + owner.timeline());
        }
        if (clocks.observeEntries(endpoint, response, sent)) {
            bases.request();
        }
        LogPoint last = response.getBatch().getLast();
        lastRequest = Continuity.last(response.getBatch(), last.getIndex(), lastRequest);
        segments.add(response.getBatch());
        received = last;
        if (response.getCompleteUntil() > 0) {
            receivedUntil = response.getCompleteUntil();
            if (hashed && hashes.answered() && hashIndex == 0) {
                hashIndex = response.getAppliedIndex();
            }
        }
        bases.advance(source.member(), MemberTerm.of(response), owner, received.getIndex(), manifest.uptime());
        ArchiveFile base = bases.newest();
        if (base != null) {
            hashes.askIfDue(source.member(), base, segments.flushed().revision());
        }
        return received.getIndex() < response.getAppliedIndex()
                || response.getBatch().getSerializedSize() >= BUSY_BYTES;
    }

    /** Starts the requests to the store that are due, and waits for none. */
    private void store() throws IOException, InterruptedException {
        spool.advance();
        long waited = clock.nanos() - flushedAt;
        if (spool.isEmpty()
                && (segments.full() || waited >= (parts.canDelete() ? FLUSH_NANOS : UNMERGED_FLUSH_NANOS))) {
            flush(false);
            inspections.startIfDue(bases.newest());
            parts.retryIfDue();
        } else if (!spool.isFull() && (segments.full() || (!segments.isEmpty() && waited >= BACKLOG_FLUSH_NANOS))) {
            flush(false);
        }
        spool.advance();
        recoverFromLoss();
        bases.store(new Position(owner.timeline(), start), recorder.position(), spool.failing());
    }

    private ReadLogResponse read() throws IOException {
        try {
            ReadLogResponse response = source.read(ReadLogRequest.newBuilder()
                    .setAfter(received)
                    .setStoredUntil(bases.newest() == null ? 0 : stored().time())
                    .build());
            reachable = true;
            return response;
        } catch (IOException e) {
            if (reachable) {
                // The cluster may be lost, and a restore by time needs to know until when it was idle.
                flush(true);
                reachable = false;
            }
            throw e;
        }
    }

    /** Whether the response can be appended. If not, this has prepared the next request. */
    private boolean continues(ReadLogResponse response) throws IOException {
        String differs = "the log of " + source.endpoint() + " does not continue entry " + received.getIndex()
                + ": the cluster was forced, restored or created again";
        if (clusterOf(response) != owner.clusterId()) {
            beginTimeline("the cluster's ID has changed to " + Long.toHexString(clusterOf(response)), true);
            return false;
        }
        if (response.getState() == ReadLogResponse.State.DIVERGED
                || response.getHeader().getRevision() < segments.receivedRevision()
                || wasBumped(response)) {
            beginTimeline(differs, true);
            return false;
        }
        if (response.getState() != ReadLogResponse.State.CONTINUES) {
            skipGap();
            return false;
        }
        MemberTerm member = MemberTerm.of(response);
        if (!member.equals(proven) || clock.nanos() - readAt >= PAUSE_NANOS) {
            Continuity.Proof proof = Continuity.prove(source, lastRequest, received.getIndex());
            if (proof.verdict() == Continuity.Verdict.DIFFERS) {
                beginTimeline(differs, true);
                return false;
            }
            if (proof.verdict() == Continuity.Verdict.UNKNOWN && !member.equals(proven)) {
                beginTimeline(Timeline.UNPROVEN + received.getIndex(), false);
                return false;
            }
            if (proof.member() != null && !proof.member().equals(proven)) {
                forgetWorkAhead();
                proven = proof.member();
            }
        }
        readAt = clock.nanos();
        return member.equals(proven);
    }

    /** Notices a restore with a bumped revision also if the member no longer has the entries to compare. */
    private boolean wasBumped(ReadLogResponse response) throws IOException {
        long archived = segments.receivedRevision();
        return archived > 0
                && response.getHeader().getRevision() - response.getAppliedIndex() > archived
                && Continuity.beganAbove(archived, source, response);
    }

    /** A base or hash that is ahead of {@link #received} may hold entries that the next member's log does not. */
    private void forgetWorkAhead() {
        bases.discardAfter(received.getIndex());
        if (hashIndex == 0) {
            hashes.reset();
        }
    }

    /** Requests a new base if the newest one, or a segment after it, has been deleted. */
    private void recoverFromLoss() {
        Optional<String> loss = inspections.takeLoss(bases.newest());
        if (loss.isPresent()) {
            log.accept(loss.get() + "; going on from a new base snapshot");
            start = received.getIndex();
            bases.newest(null);
            hashes.reset();
            hashIndex = 0;
        }
    }

    private void skipGap() throws IOException {
        flush(true);
        ReadLogResponse now = source.position();
        long next = now.getBatch().getLast().getIndex();
        if (clusterOf(now) != owner.clusterId() || next <= received.getIndex()) {
            throw new IOException(source.endpoint() + " is catching up");
        }
        Timeline.Request request = Continuity.find(source, now);
        ArchiveFile gap = owner.file(
                Kind.GAP,
                received.getIndex() + 1,
                new Point(next, now.getBatch().getRevision(), now.getCompleteUntil()),
                request);
        spool.put(gap, null, ByteString.EMPTY);
        log.accept("gap: the cluster no longer has entries " + gap.first() + " to " + gap.last()
                + "; going on from a new base snapshot");
        gaps++;
        forgetWorkAhead();
        moveTo(now, request);
        flush(false);
    }

    /** @param changed whether the history is known to have changed */
    private void beginTimeline(String reason, boolean changed) throws IOException {
        flush(true);
        ReadLogResponse now = source.position();
        Opening.requireSuccessor(owner.clusterId(), now, source, settings);
        Timeline.Request request = Continuity.find(source, now);
        Timeline next = Timeline.of(owner.timeline() + 1, reason, clusterOf(now))
                .reaching(now.getBatch().getLast(), request, 0, null);
        List<Integer> held = changed ? List.of(owner.timeline()) : List.of();
        spool.add(store -> manifest.write(store, before -> before.with(next).holding(held)));
        log.accept("warning: " + reason + "; beginning timeline " + next.number()
                + " with a new base snapshot. Timeline " + owner.timeline() + " stays restorable"
                + (changed ? " until it is deleted by hand, since the cluster may lack its data" : ""));
        owner = owner.in(next);
        hashes = new Hashes(null, clock);
        late = new LateEntries(source, clocks, 0);
        bases.discardAfter(-1);
        receivedUntil = 0;
        endpoint = "";
        moveTo(now, request);
    }

    /** Goes on after a member's last entry, which needs a new base. */
    private void moveTo(ReadLogResponse position, Timeline.@Nullable Request request) {
        received = position.getBatch().getLast();
        lastRequest = request;
        proven = MemberTerm.of(position);
        start = received.getIndex();
        segments = new SegmentWriter(
                spool, parts, owner, new Point(start, position.getBatch().getRevision(), 0));
        bases.newest(null);
    }

    /**
     * Passes all that was read to the spool.
     *
     * @param last whether the archiver may not read on from here. A bucket then gets the time until which the cluster was idle,
     *     which a directory gets every time.
     */
    void flush(boolean last) throws IOException {
        segments.flush(lastRequest);
        if (hashIndex != 0) {
            hashes.accept();
            hashIndex = 0;
        }
        ProgressRecorder.Progress point = new ProgressRecorder.Progress(
                new ProgressRecorder.Stored(owner.timeline(), segments.flushed(), receivedUntil),
                received,
                lastRequest,
                hashes.recorded(),
                bases.newest(),
                owner.keyId(),
                clocks.errors(),
                reachable && !last);
        boolean merging = segments.mergeIsDue();
        spool.add(store -> recorder.write(store, point, merging));
        flushedAt = clock.nanos();
        segments.mergeIfDue();
    }

    /** Returns the end of the stored log. */
    Point stored() {
        return recorder.point();
    }

    boolean reachable() {
        return reachable;
    }

    long gaps() {
        return gaps;
    }

    int timeline() {
        return owner.timeline();
    }
}
