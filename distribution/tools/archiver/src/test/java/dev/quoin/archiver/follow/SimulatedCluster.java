package dev.quoin.archiver.follow;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.Clock;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.Snapshots;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.backend.OfflineBackend;
import dev.quoin.client.Keys;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.SystemClock;
import dev.quoin.mvcc.KeyValueStores;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogEntry;
import dev.quoin.rpc.archive.LogPoint;
import dev.quoin.rpc.archive.LogSegment;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.HashKVResponse;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestHeader;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.archive.ArchiveGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import dev.quoin.server.apply.OfflineApplier;
import dev.quoin.server.snapshot.ImageImport;
import dev.quoin.v2store.ReplicatedTrees;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One member on loopback, whose log a test writes. A term or request ID of 0 matches any. */
final class SimulatedCluster implements AutoCloseable {

    private static final int BATCH_ENTRIES_MAX = 3;

    private record Entry(long term, long id, ByteString data, long time, long revision, Map<String, String> keys) {}

    @FunctionalInterface
    private interface Query<T> {
        T of(OfflineApplier state) throws Exception;
    }

    private final Path work;
    private final LongSupplier wall;
    private final Server server;

    /** The entries that a restored snapshot holds. */
    private final List<Entry> restored = new ArrayList<>();

    /** The first has the index {@link #first}. */
    private final List<Entry> log = new ArrayList<>();

    private @Nullable Path image;
    private long first = 1;
    private long compacted;
    private long clusterId = 7;
    private long term = 2;
    private long requests;
    private long clockOffset;
    private boolean down;
    private long member = 1;
    private long leader = 1;

    /** @param wall the true time */
    SimulatedCluster(Path work, LongSupplier wall) throws IOException {
        this.work = work;
        this.wall = wall;
        log.add(new Entry(1, 0, ByteString.EMPTY, 0, 1, Map.of()));
        put("first");
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new ArchiveGrpc.ArchiveImplBase() {
                    @Override
                    public void readLog(ReadLogRequest request, StreamObserver<ReadLogResponse> out) {
                        answer(out, () -> read(request));
                    }
                })
                .addService(new MaintenanceGrpc.MaintenanceImplBase() {
                    @Override
                    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> out) {
                        answer(out, () -> replay(SimulatedCluster.this::save));
                    }

                    @Override
                    public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
                        answer(
                                out,
                                () -> StatusResponse.newBuilder()
                                        .setHeader(header())
                                        .setLeader(leader)
                                        .setRaftTerm(term)
                                        .build());
                    }

                    @Override
                    public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> out) {
                        answer(out, () -> replay(SimulatedCluster.this::hash));
                    }
                })
                .build()
                .start();
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    /** Becomes the cluster that wrote a base and the segment after it. */
    synchronized void load(Path file, ArchiveFile base, LogSegment segment) {
        image = file;
        clusterId = segment.getClusterId();
        first = base.last();
        log.clear();
        log.add(new Entry(term, 0, ByteString.EMPTY, base.time(), base.revision(), Map.of()));
        for (LogBatch batch : segment.getBatchesList()) {
            for (LogEntry entry : batch.getEntriesList()) {
                log.add(new Entry(term, 0, entry.getData(), entry.getTime(), batch.getRevision(), Map.of()));
            }
        }
    }

    synchronized void put(String key) {
        put(key, "");
    }

    synchronized void put(String key, String padding) {
        String value = "v" + ++requests + padding;
        Map<String, String> keys = new TreeMap<>(keys());
        keys.put(key, value);
        ByteString data = InternalRaftRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder()
                        .setID(requests)
                        .setUsername("root")
                        .setAuthRevision(1_000))
                .setPut(PutRequest.newBuilder().setKey(Keys.of(key)).setValue(Keys.of(value)))
                .build()
                .toByteString();
        log.add(new Entry(term, requests, data, now(), revision() + 1, keys));
    }

    synchronized void login() {
        log.add(new Entry(term, ++requests, ByteString.EMPTY, now(), revision(), keys()));
    }

    synchronized void elect() {
        term++;
        appendEmpty();
    }

    private void appendEmpty() {
        log.add(new Entry(term, 0, ByteString.EMPTY, now(), revision(), keys()));
    }

    /** {@code --force-new-cluster} on a member that lacks the last entries: it removes two members in the old term. */
    synchronized void force(int lost) {
        for (int i = 0; i < lost && index() > Math.max(first, compacted) + 1; i++) {
            log.remove(log.size() - 1);
        }
        appendEmpty();
        appendEmpty();
        elect();
        put("forced");
    }

    /** Restores the state before the last entries. The log and the terms begin anew. */
    synchronized void restore(int lost, long newClusterId) {
        restored.addAll(log.subList(0, Math.max(1, log.size() - lost)));
        Entry last = restored.get(restored.size() - 1);
        log.clear();
        log.add(new Entry(1, 0, ByteString.EMPTY, now(), last.revision(), last.keys()));
        clusterId = newClusterId;
        compacted = 0;
        term = 2;
        put("restored");
    }

    /** Starts again without any data, and with the same cluster ID. */
    synchronized void wipe() {
        restored.clear();
        log.clear();
        log.add(new Entry(1, 0, ByteString.EMPTY, now(), 1, Map.of()));
        compacted = 0;
        term = 2;
        put("wiped");
    }

    /** Becomes a new, empty cluster. */
    synchronized void replace(long newClusterId) {
        wipe();
        clusterId = newClusterId;
    }

    synchronized void identify(long memberId, long leaderId) {
        member = memberId;
        leader = leaderId;
    }

    /** Drops all entries but the last from memory. */
    synchronized void compact() {
        compacted = index() - 1;
    }

    synchronized void clockOffset(long millis) {
        clockOffset = millis;
    }

    synchronized void down(boolean value) {
        down = value;
    }

    synchronized long index() {
        return first + log.size() - 1;
    }

    synchronized long revision() {
        return entry(index()).revision();
    }

    synchronized Map<String, String> keys() {
        return entry(index()).keys();
    }

    synchronized LogBatch lastEntry() {
        return read(ReadLogRequest.newBuilder()
                        .setAfter(LogPoint.newBuilder().setIndex(index() - 1))
                        .build())
                .getBatch();
    }

    private Entry entry(long index) {
        return log.get((int) (index - first));
    }

    private long now() {
        return wall.getAsLong() + clockOffset;
    }

    private synchronized <T> void answer(StreamObserver<T> out, Callable<T> response) {
        try {
            if (down) {
                throw new IOException("the member is down");
            }
            out.onNext(response.call());
            out.onCompleted();
        } catch (Exception e) {
            out.onError(Status.INTERNAL.withDescription(e.toString()).asException());
        }
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(member)
                .setRaftTerm(term)
                .setRevision(revision())
                .build();
    }

    private ReadLogResponse read(ReadLogRequest request) {
        ReadLogResponse.Builder response =
                ReadLogResponse.newBuilder().setHeader(header()).setAppliedIndex(index());
        LogPoint known = request.getAfter();
        long after = request.hasAfter() ? known.getIndex() : index();
        if (after > index() || known.getTerm() > term) {
            return response.setState(ReadLogResponse.State.DIVERGED).build();
        }
        if (after < Math.max(first, compacted)) {
            return response.setState(ReadLogResponse.State.COMPACTED).build();
        }
        if (differ(known.getTerm(), entry(after).term())
                || differ(known.getRequestId(), entry(after).id())) {
            return response.setState(ReadLogResponse.State.DIVERGED).build();
        }
        long last = Math.min(index(), after + BATCH_ENTRIES_MAX);
        LogBatch.Builder batch = response.getBatchBuilder();
        for (long i = after + 1; i <= last; i++) {
            batch.addEntriesBuilder().setTime(entry(i).time()).setData(entry(i).data());
        }
        Entry end = entry(last);
        batch.setRevision(end.revision())
                .getLastBuilder()
                .setIndex(last)
                .setTerm(end.term())
                .setRequestId(end.id());
        return response.setCompleteUntil(last == index() ? now() - 1 : 0).build();
    }

    private static boolean differ(long one, long other) {
        return one != 0 && other != 0 && one != other;
    }

    private <T> T replay(Query<T> query) throws Exception {
        Clock clock = new SystemClock();
        List<BackendFactory> engines = ServiceLoader.load(BackendFactory.class).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
        try (StateStore store =
                OfflineBackend.of(new LocalDisk(), engines).open(Files.createTempDirectory(work, "store"))) {
            if (image != null) {
                try (BackendSnapshot base = Snapshots.read(image)) {
                    ImageImport.copy(base, store);
                }
            }
            try (OfflineApplier state = new OfflineApplier(
                    store,
                    KeyValueStores.offline(clock),
                    new BucketAuthStores(clock),
                    new ReplicatedTrees(clock).create())) {
                StoreTxn txn = store.begin();
                long index = first;
                for (Entry entry :
                        Stream.concat(restored.stream(), log.stream()).toList()) {
                    state.apply(txn, index++, entry.data());
                }
                txn.end();
                return query.of(state);
            }
        }
    }

    private SnapshotResponse save(OfflineApplier state) throws IOException {
        Path file = Files.createTempDirectory(work, "snapshot").resolve("db");
        try (BackendSnapshot database = state.pin(index())) {
            Snapshots.write(database, new LocalDisk(), file, (name, total) -> done -> {});
        }
        return SnapshotResponse.newBuilder()
                .setBlob(ByteString.copyFrom(Files.readAllBytes(file)))
                .build();
    }

    private HashKVResponse hash(OfflineApplier state) throws Exception {
        return HashKVResponse.newBuilder()
                .setHeader(header())
                .setCompactRevision(state.keyValues().compactRevision())
                .setHash(state.keyValues().hashKv(revision()).hash())
                .build();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
