package dev.quoin.etcdctl.v3;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Watch;
import dev.quoin.etcdctl.cli.Arguments;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** {@code make-mirror}: copies the keys of a prefix to another cluster at one revision, then follows their changes. */
final class Mirror {
    private static final int KEYS_PER_PAGE = 5_000;
    private static final int VALUES_PER_PAGE = 50;
    private static final int TXN_BYTES_MAX = 1 << 20;
    private static final long REPORT_SECONDS = 30;

    private final Session session;
    private final CompletableFuture<Boolean> interrupted;
    private final Client destination;
    private final ByteString prefix;
    private final ByteString destinationPrefix;

    /** Where the destination keeps the last source revision that it has whole; empty for nowhere. */
    private final ByteString resumeKey;

    private final MirrorRecords records;

    /** Follows the changes of a revision, so that those still fit into one transaction. */
    private final List<RequestOp> recordChanges = new ArrayList<>();

    private boolean keepsRecords;

    private final long opsMax;
    private final AtomicLong total = new AtomicLong();
    private final TxnRequest.Builder batch = TxnRequest.newBuilder();
    private int batchBytes;

    private Mirror(Session session) {
        Arguments arguments = session.arguments;
        if (arguments.on("no-dest-prefix") && !arguments.text("dest-prefix").isEmpty()) {
            throw Exit.badArguments(
                    "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
        }
        this.session = session;
        this.destination = session.connect(List.of(arguments.get(0)), "dest-");
        this.prefix = Utf8.bytes(arguments.text("prefix"));
        boolean samePrefix =
                !arguments.on("no-dest-prefix") && arguments.text("dest-prefix").isEmpty();
        this.destinationPrefix = samePrefix ? prefix : Utf8.bytes(arguments.text("dest-prefix"));
        this.resumeKey = Utf8.bytes(arguments.text("resume-key"));
        this.records = new MirrorRecords(resumeKey);
        this.opsMax = Math.max(1, arguments.number("max-txn-ops"));
        // After the prompts for passwords, which a signal must still end.
        session.client();
        this.interrupted = session.terminal.trapSignals();
    }

    static Command<Session> command() {
        return new Command<>(
                "make-mirror",
                "DESTINATION",
                "Copy keys to another cluster and keep them up to date.",
                session -> new Mirror(session).run(),
                Option.value("prefix", "", "Prefix of the keys to mirror."),
                Option.value("dest-prefix", "", "Prefix that replaces --prefix in the keys at the destination."),
                Option.flag("no-dest-prefix", "Strip the prefix at the destination."),
                Option.value("rev", "0", "Skip the initial copy, and mirror the changes from this revision on."),
                Option.value(
                        "max-txn-ops", "128", "Maximum number of operations in one transaction at the destination."),
                Option.value(
                        "resume-key",
                        "",
                        "Key at the destination in which to record progress, so that a restarted mirror resumes."
                                + " The keys that the mirror has written are recorded under KEY.written/."),
                Option.value("dest-cert", "", "Client certificate file for the destination."),
                Option.value("dest-key", "", "Client key file for the destination."),
                Option.value("dest-cacert", "", "File of the CA certificates used to verify the destination."),
                Option.flagOn(
                        "dest-insecure-transport", "Use plain text unless a TLS option or an https URL is given."),
                Option.value("dest-user", "", "User to log in as at the destination: NAME or NAME:PASSWORD."),
                Option.value("dest-password", "", "Password of --dest-user."));
    }

    private void run() {
        ResponseHeader header = read(
                        session.client(), Keys.rangeOfPrefix(prefix).setCountOnly(true))
                .getHeader();
        String source = Long.toHexString(header.getClusterId()) + ":";
        long revision = session.arguments.has("rev")
                ? session.arguments.number("rev") - 1
                : position(source, header.getRevision());
        keepsRecords = !resumeKey.isEmpty() && mayKeepRecords();
        ScheduledExecutorService reports = Executors.newSingleThreadScheduledExecutor();
        Future<?> unused = reports.scheduleAtFixedRate(
                () -> {
                    session.println(total.toString());
                    session.terminal.flush();
                },
                REPORT_SECONDS,
                REPORT_SECONDS,
                TimeUnit.SECONDS);
        try {
            for (long from = revision; !interrupted.isDone(); from = 0) {
                follow(source, from > 0 ? from : copy(source));
            }
        } finally {
            reports.shutdownNow();
        }
        throw Exit.plain(Exit.SIGNALED, "");
    }

    /** Deleting a key that cannot exist tests the permission to write, and changes nothing. */
    private boolean mayKeepRecords() {
        TxnRequest probe = TxnRequest.newBuilder()
                .addSuccess(records.forget(ByteString.EMPTY))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestRange(Keys.rangeOfPrefix(records.prefix()).setCountOnly(true)))
                .build();
        boolean permitted = session.outlast(
                "the destination",
                () -> destination
                        .txn(probe)
                        .thenApply(response -> true)
                        .exceptionallyCompose(
                                failure -> Status.fromThrowable(failure).getCode() == Status.Code.PERMISSION_DENIED
                                        ? CompletableFuture.completedFuture(false)
                                        : CompletableFuture.failedFuture(failure)),
                interrupted);
        if (!permitted) {
            session.terminal.warn("Warning: the mirror cannot record which keys it writes, so a new copy deletes none;"
                    + " let --dest-user read and write the prefix " + Keys.quoted(records.prefix()));
        }
        return permitted;
    }

    /**
     * The revision to resume after, or 0. A position is valid only for the cluster that it was written for. It also throws if another
     * cluster is behind the position: that one is new or the wrong one, and a copy of it would delete the mirrored keys.
     */
    private long position(String source, long sourceRevision) {
        String stored = resumeKey.isEmpty()
                ? ""
                : read(destination, RangeRequest.newBuilder().setKey(resumeKey)).getKvsList().stream()
                        .map(kv -> kv.getValue().toStringUtf8())
                        .findFirst()
                        .orElse("");
        long revision =
                stored.matches("[0-9a-f]+:\\d{1,18}") ? Long.parseLong(stored.substring(stored.indexOf(':') + 1)) : 0;
        if (revision > sourceRevision) {
            throw Exit.error(
                    Exit.ERROR,
                    "the source is at revision " + sourceRevision + ", behind the mirror's position " + revision
                            + ", so it lacks writes that the destination has; nothing was changed. Check --endpoints."
                            + " To copy the source as it is now, delete the resume key at the destination");
        }
        return stored.startsWith(source) ? revision : 0;
    }

    /** Copies page by page, and returns the revision of the copy. */
    private long copy(String source) {
        RangeRequest.Builder keys = Keys.rangeOfPrefix(prefix).setKeysOnly(true).setLimit(KEYS_PER_PAGE);
        RangeResponse page = read(session.client(), keys);
        long revision = page.getHeader().getRevision();
        long count = page.getCount();
        long before = total.get();
        ByteString staleFrom = destinationPrefix;
        while (!interrupted.isDone()) {
            List<ByteString> names =
                    page.getKvsList().stream().map(KeyValue::getKey).toList();
            for (int i = 0; i < names.size(); i += VALUES_PER_PAGE) {
                ByteString last = names.get(Math.min(names.size(), i + VALUES_PER_PAGE) - 1);
                RangeRequest.Builder values = RangeRequest.newBuilder()
                        .setKey(names.get(i))
                        .setRangeEnd(after(last))
                        .setRevision(revision);
                read(session.client(), values).getKvsList().forEach(this::put);
                addRecordChanges();
                session.terminal.progress("copying " + count + " keys", total.get() - before, count);
            }
            ByteString next = page.getMore() ? after(names.get(names.size() - 1)) : null;
            ByteString staleEnd = next == null ? Keys.prefixEnd(destinationPrefix) : mapped(next);
            deleteStale(staleFrom, staleEnd, names);
            if (next == null) {
                commit(source + revision);
                session.terminal.flush();
                break;
            }
            staleFrom = staleEnd;
            page = read(session.client(), keys.setKey(next).setRevision(revision));
        }
        return revision;
    }

    /** Deletes the keys of a range that the mirror has written, and that the source no longer has. */
    private void deleteStale(ByteString from, ByteString end, List<ByteString> sourceKeys) {
        if (!keepsRecords) {
            return;
        }
        Set<ByteString> kept = sourceKeys.stream().map(this::mapped).collect(Collectors.toSet());
        RangeRequest.Builder written =
                records.range(from, end).setKeysOnly(true).setLimit(KEYS_PER_PAGE);
        RangeResponse page;
        do {
            page = read(destination, written);
            for (KeyValue record : page.getKvsList()) {
                if (!kept.contains(records.keyOf(record))) {
                    // The operation within a nested transaction counts too.
                    if (batch.getSuccessCount() + 2 >= opsMax) {
                        flush();
                    }
                    add(records.deleteIfUnchanged(record));
                    add(records.forget(records.keyOf(record)));
                    total.incrementAndGet();
                }
                written.setKey(after(record.getKey()));
            }
            flush();
        } while (page.getMore());
    }

    /** Returns when interrupted, or when the revision is compacted and a new copy can make up for it. */
    private void follow(String source, long revision) {
        WatchCreateRequest request =
                Keys.watchOfPrefix(prefix).setStartRevision(revision + 1).build();
        try (Watch watch = session.client().watch(request, response -> apply(source, response.getEventsList()))) {
            CompletableFuture.anyOf(watch.done(), interrupted).join();
        } catch (CompletionException e) {
            if (resumeKey.isEmpty() || Status.fromThrowable(e).getCode() != Status.Code.OUT_OF_RANGE) {
                throw session.failure(e);
            }
            session.terminal.warn("the source has compacted past the mirror's position; copying again");
        }
    }

    /** One transaction for each source revision, where it fits. */
    private void apply(String source, List<Event> events) {
        for (int i = 0; i < events.size(); i++) {
            KeyValue kv = events.get(i).getKv();
            if (events.get(i).getType() == Event.EventType.DELETE) {
                delete(mapped(kv.getKey()));
            } else {
                put(kv);
            }
            if (i + 1 == events.size() || events.get(i + 1).getKv().getModRevision() != kv.getModRevision()) {
                commit(source + kv.getModRevision());
            }
        }
    }

    private void put(KeyValue kv) {
        ByteString key = mapped(kv.getKey());
        if (isMirrored(key)) {
            add(RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(kv.getValue()))
                    .build());
            if (keepsRecords) {
                recordChanges.add(records.remember(key));
            }
            total.incrementAndGet();
        }
    }

    private void delete(ByteString key) {
        if (isMirrored(key)) {
            add(MirrorRecords.deletion(key));
            if (keepsRecords) {
                recordChanges.add(records.forget(key));
            }
            total.incrementAndGet();
        }
    }

    private boolean isMirrored(ByteString key) {
        return !key.isEmpty() && (resumeKey.isEmpty() || !(key.equals(resumeKey) || key.startsWith(records.prefix())));
    }

    private void addRecordChanges() {
        recordChanges.forEach(this::add);
        recordChanges.clear();
    }

    private void add(RequestOp op) {
        if (batch.getSuccessCount() >= opsMax || batchBytes + op.getSerializedSize() > TXN_BYTES_MAX) {
            flush();
        }
        batch.addSuccess(op);
        batchBytes += op.getSerializedSize();
    }

    /** The position is written with the last changes that it covers, or after them. */
    private void commit(String position) {
        addRecordChanges();
        if (!resumeKey.isEmpty()) {
            add(RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(resumeKey).setValue(Keys.of(position)))
                    .build());
        }
        flush();
    }

    private void flush() {
        if (batch.getSuccessCount() > 0) {
            // Puts and deletions in the same order give the same keys, so one that may have been applied can be
            // repeated.
            TxnRequest txn = batch.build();
            session.outlast("the destination", () -> destination.txn(txn), interrupted);
        }
        batch.clear();
        batchBytes = 0;
    }

    private RangeResponse read(Client client, RangeRequest.Builder request) {
        return session.outlast(
                client.equals(destination) ? "the destination" : "the source",
                () -> client.range(request.build()),
                interrupted);
    }

    private ByteString mapped(ByteString key) {
        return destinationPrefix.concat(key.substring(prefix.size()));
    }

    private static ByteString after(ByteString key) {
        return key.concat(Keys.UNBOUNDED);
    }
}
