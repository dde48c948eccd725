package dev.quoin.compat.hardship;

import dev.quoin.compat.hardship.Served.Cell;
import dev.quoin.compat.hardship.Served.Request;
import dev.quoin.history.Call;
import dev.quoin.history.History;
import dev.quoin.history.Linearizability;
import dev.quoin.history.Operation;
import dev.quoin.history.Response;
import dev.quoin.history.Revisions;
import dev.quoin.history.WatchLog;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.Event;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The clients of one test: one for each kind of request at each member, and the history of their answers. */
final class Traffic implements AutoCloseable {

    private static final long PAUSE_MILLIS = 700;

    /** Longer than a member's own time-out for a request. */
    private static final long CALL_SECONDS = 8;

    /** Longer than the tests of a class. */
    private static final long LEASE_SECONDS = 7_200;

    private final List<Server> members;
    private final List<Client> connections;
    private final String key;
    private final Served served = new Served();
    private final History history = new History();
    private final WatchLog watched = new WatchLog();
    private final Map<String, Long> putBegun = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<String>> streamEnds = new ConcurrentHashMap<>();
    private final AtomicLong values = new AtomicLong();
    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(TroubledCluster.MEMBERS * Request.values().length);
    private final List<Future<?>> clients = new ArrayList<>();
    private long firstRevision;
    private long lease;

    /** All clients use one key, which must be new. */
    Traffic(List<Server> members, String key) {
        this.members = members;
        this.connections = members.stream().map(Client::new).toList();
        this.key = key;
    }

    void start() {
        Client first = connections.get(0);
        firstRevision = Await.answer("the revision", first::revision) + 1;
        lease = Await.answer("a lease", () -> grant(first));
        for (Server member : members) {
            for (Request request : Request.values()) {
                Cell cell = new Cell(member, request);
                clients.add(
                        threads.scheduleWithFixedDelay(() -> attempt(cell), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS));
            }
        }
    }

    Served served() {
        return served;
    }

    private void attempt(Cell cell) {
        int member = members.indexOf(cell.member());
        Client client = connections.get(member);
        long begun = System.nanoTime();
        try {
            switch (cell.request()) {
                case PUT -> put(member, begun);
                case GET -> get(member);
                case SERIALIZABLE_GET ->
                    keyValues(client).range(Calls.get(key).setSerializable(true).build());
                case LEASE -> grant(client);
                case HEALTH -> requireHealthy(cell.member());
                case WATCH -> {
                    keepWatching("watcher", member);
                    return; // Its successes are the events.
                }
            }
            served.succeeded(cell, begun);
        } catch (StatusRuntimeException e) {
            served.failed(cell, Calls.describe(e.getStatus()));
            client.reconnect();
        }
    }

    private static KVGrpc.KVBlockingStub keyValues(Client client) {
        return client.keyValues().withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private void put(int member, long begun) {
        String value = "v" + values.incrementAndGet();
        putBegun.put(value, begun);
        Call call = history.begin(member, new Operation.Put(key, value));
        try {
            call.ok(new Response.Written(keyValues(connections.get(member))
                    .put(Calls.put(key, Calls.bytes(value)).build())
                    .getHeader()
                    .getRevision()));
        } catch (StatusRuntimeException e) {
            if (Calls.refused(e.getStatus())) {
                call.failed();
            }
            throw e;
        }
    }

    private long get(int member) {
        Call call = history.begin(TroubledCluster.MEMBERS + member, new Operation.Get(key));
        RangeResponse response =
                keyValues(connections.get(member)).range(Calls.get(key).build());
        boolean found = response.getKvsCount() > 0;
        call.ok(new Response.Found(
                found ? response.getKvs(0).getValue().toStringUtf8() : null,
                response.getHeader().getRevision()));
        return found ? response.getKvs(0).getModRevision() : 0;
    }

    private static long grant(Client client) {
        return client.leases()
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
                .getID();
    }

    private static void requireHealthy(Server member) {
        if (!member.page("/health").contains("\"health\":\"true\"")) {
            throw Status.UNAVAILABLE.withDescription("/health is not true").asRuntimeException();
        }
    }

    /** Opens a stream, after the last revision that a watcher saw, unless it has one. Returns that revision. */
    private long keepWatching(String role, int member) {
        String name = role + " at " + members.get(member).name();
        CompletableFuture<String> end = streamEnds.get(name);
        if (end == null || end.isDone()) {
            Watcher watcher = new Watcher(name, new Cell(members.get(member), Request.WATCH));
            streamEnds.put(name, watcher.end);
            connections
                    .get(member)
                    .watches()
                    .watch(watcher)
                    .onNext(Calls.watch(key, Math.max(firstRevision, watched.last(name) + 1)));
        }
        return watched.last(name);
    }

    /** Ends the clients of a cluster that serves, and fails if any answer broke etcd's rules. */
    void judge() throws IOException, InterruptedException {
        for (Future<?> client : clients) {
            if (client.isDone()) {
                throw new AssertionError("a client ended early: " + Calls.result(client));
            }
        }
        threads.shutdown();
        if (!threads.awaitTermination(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError("the clients do not end");
        }
        long last = Await.answer("the last read", () -> get(0));
        for (int i = 0; i < TroubledCluster.MEMBERS; i++) {
            int member = i;
            // The replay shows a write that the member had, and has lost since.
            for (String role : List.of("watcher", "replay")) {
                Await.until(role + " " + member + " to see revision " + last, () -> keepWatching(role, member) >= last);
            }
        }
        watched.check(firstRevision, last, false).require();
        watched.explains(history).require();
        watched.lacksRefusedWrites(history).require();
        Revisions.check(history).require();
        checkLinearizability();
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        long seconds = Await.answer(
                "the lease",
                () -> connections.get(1).leases().leaseTimeToLive(request).getTTL());
        if (seconds < LEASE_SECONDS / 2) {
            throw new AssertionError("a lease of " + LEASE_SECONDS + " s has " + seconds + " s left");
        }
    }

    private void checkLinearizability() {
        Set<Operation> read = new HashSet<>();
        for (Call call : history.calls()) {
            if (call.outcome() == Call.Outcome.OK && call.answer() instanceof Response.Found found) {
                read.add(new Operation.Put(key, String.valueOf(found.value())));
            }
        }
        // An unanswered put whose value was never read explains nothing, and would multiply the search.
        List<Call> calls = history.calls().stream()
                .filter(call -> call.outcome() != Call.Outcome.UNKNOWN || read.contains(call.operation()))
                .toList();
        Linearizability.check(calls, Linearizability.CONFIGURATIONS_MAX).require();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        connections.forEach(Client::close);
    }

    private final class Watcher implements StreamObserver<WatchResponse> {

        private final CompletableFuture<String> end = new CompletableFuture<>();
        private final String name;
        private final Cell cell;

        Watcher(String name, Cell cell) {
            this.name = name;
            this.cell = cell;
        }

        @Override
        public void onNext(WatchResponse response) {
            for (Event event : response.getEventsList()) {
                String value = event.getKv().getValue().toStringUtf8();
                watched.saw(name, new WatchLog.Event(event.getKv().getModRevision(), key, value));
                served.succeeded(cell, putBegun.getOrDefault(value, Long.MIN_VALUE));
            }
            if (response.getCompactRevision() != 0) {
                watched.skipped(name, response.getCompactRevision() - 1);
            }
            if (response.getCanceled()) {
                ended("canceled: " + response.getCancelReason());
            }
        }

        @Override
        public void onError(Throwable error) {
            ended(Calls.describe(Status.fromThrowable(error)));
        }

        @Override
        public void onCompleted() {
            ended("the stream ended");
        }

        private void ended(String reason) {
            served.failed(cell, reason);
            end.complete(reason);
        }
    }
}
