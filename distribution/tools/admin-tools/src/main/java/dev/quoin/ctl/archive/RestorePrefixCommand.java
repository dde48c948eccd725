package dev.quoin.ctl.archive;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.archiver.replay.Replica;
import dev.quoin.archiver.replay.Restorer;
import dev.quoin.archiver.replay.Scratch;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.ctl.Clients;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

@Command(
        name = "restore-prefix",
        description = {
            "Restores the keys with a prefix, as they were at a point in time, into a running cluster.",
            "It deletes nothing, and can be repeated. A key whose lease has ended is skipped."
        },
        mixinStandardHelpOptions = true)
final class RestorePrefixCommand extends DecryptingCommand {

    private static final int IN_FLIGHT_MAX = 16;

    @ArgGroup(multiplicity = "1")
    private TargetOptions point = new TargetOptions();

    @Mixin
    private TimelineOption timeline = new TimelineOption();

    @Option(names = "--prefix", required = true, description = "Restore the keys with this prefix.")
    private String prefix = "";

    @Option(
            names = "--to-prefix",
            paramLabel = "PREFIX",
            description = "Replace --prefix with this prefix in the restored keys.")
    private @Nullable String toPrefix;

    @Option(names = "--dry-run", description = "Show what would change, and write nothing.")
    private boolean dryRun;

    @Option(
            names = "--overwrite",
            description = "Also replace keys that exist in the cluster; by default they are skipped.")
    private boolean overwrite;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    private final AtomicLong restored = new AtomicLong();
    private long existing;
    private long expired;
    private long tooLarge;

    @Override
    int read(ArchiveStore store) throws IOException, CommandException {
        if (prefix.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--prefix is empty; to restore all keys, use export");
        }
        if ("".equals(toPrefix)) {
            throw new ParameterException(
                    spec.commandLine(), "--to-prefix is empty; leave it out to restore the keys under their own names");
        }
        ByteString start = Keys.of(prefix);
        try (Client client = cluster.connect();
                Scratch scratch = scratch()) {
            // Before the replay, which may take long.
            client.range(RangeRequest.newBuilder()
                            .setKey(destination(start))
                            .setCountOnly(true)
                            .build())
                    .join();
            try (Replica replica = new Restorer(store, keys(), scratch, this).restore(target(point, timeline));
                    KeyRange keys = replica.keyValues().openRange(start, Keys.prefixEnd(start), 0)) {
                if (keys.count() == 0) {
                    warn(
                            "no key had this prefix then; 'quoin archive log --deletes' shows the revision of a deletion: take the one before it");
                }
                if (dryRun) {
                    preview(client, keys);
                } else {
                    putReportingTermination(client, keys);
                }
                print(
                        (dryRun ? "Would restore " : "Restored ") + restored + " keys of " + replica.point()
                                + (dryRun ? "; would skip " : "; skipped ") + existing + " that exist and " + expired
                                + " whose lease has ended",
                        Map.of(
                                "restored",
                                restored.get(),
                                "dryRun",
                                dryRun,
                                "existing",
                                existing,
                                "leaseEnded",
                                expired,
                                "tooLarge",
                                tooLarge,
                                "from",
                                fields(replica.point())));
            }
        } catch (CompletionException e) {
            throw new CommandException(
                    "stopped after " + restored + " keys: " + Clients.reason(e)
                            + "; correct that, and run the command again for the rest",
                    e);
        } catch (CompactedException | FutureRevisionException e) {
            throw new IllegalStateException("nothing else uses the replica", e);
        }
        return tooLarge == 0 ? 0 : 1;
    }

    private ByteString destination(ByteString key) {
        return toPrefix == null
                ? key
                : Keys.of(toPrefix).concat(key.substring(Keys.of(prefix).size()));
    }

    /** Prints what a put of each key would do. */
    private void preview(Client client, KeyRange keys) throws IOException, CompactedException {
        KeyRange.Cursor cursor = keys.cursor(RangeContent.KEYS_AND_VALUES);
        for (KeyValue pair = cursor.next(); pair != null; pair = cursor.next()) {
            ByteString key = destination(pair.getKey());
            RangeResponse now =
                    client.range(RangeRequest.newBuilder().setKey(key).build()).join();
            boolean exists = now.getKvsCount() > 0;
            boolean same = exists && now.getKvs(0).getValue().equals(pair.getValue());
            String action = exists ? "replace" : "create";
            String remark = !exists ? "" : same ? "has the same value" : "has another value";
            if (exists && !overwrite) {
                existing++;
                action = "skip";
            } else if (hasEnded(client, pair.getLease())) {
                expired++;
                action = "skip";
                remark = "its lease has ended";
            } else {
                restored.incrementAndGet();
            }
            print(
                    Commands.printable("%-7s  %s".formatted(action, key.toStringUtf8()))
                            + (remark.isEmpty() ? "" : " (" + remark + ")"),
                    Map.of(
                            "action",
                            action,
                            "key",
                            Base64.getEncoder().encodeToString(key.toByteArray()),
                            "remark",
                            remark));
        }
    }

    private static boolean hasEnded(Client client, long lease) {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        return lease != 0
                && client.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request)
                                .join()
                                .getTTL()
                        < 0;
    }

    private void putReportingTermination(Client client, KeyRange keys) throws IOException, CompactedException {
        long total = keys.count();
        AtomicBoolean ended = new AtomicBoolean();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (!ended.get()) {
                warn("terminated after restoring at least " + restored + " of " + total
                        + " keys; run the command again for the rest");
            }
        }));
        try {
            put(client, keys);
        } finally {
            ended.set(true);
        }
    }

    private record Put(ByteString key, CompletableFuture<Boolean> written) {}

    private void put(Client client, KeyRange keys) throws IOException, CompactedException {
        LongConsumer done = begin("Putting the keys", keys.count());
        Deque<Put> calls = new ArrayDeque<>();
        KeyRange.Cursor cursor = keys.cursor(RangeContent.KEYS_AND_VALUES);
        for (KeyValue pair = cursor.next(); pair != null; pair = cursor.next()) {
            KeyValue moved = pair.toBuilder().setKey(destination(pair.getKey())).build();
            calls.add(new Put(moved.getKey(), put(client, moved)));
            if (calls.size() == IN_FLIGHT_MAX) {
                count(calls.remove());
                done.accept(restored.get() + existing + expired + tooLarge);
            }
        }
        calls.forEach(this::count);
    }

    private CompletableFuture<Boolean> put(Client client, KeyValue pair) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(pair.getKey())
                .setValue(pair.getValue())
                .setLease(pair.getLease())
                .build();
        if (overwrite) {
            return client.put(put).thenApply(response -> true);
        }
        return client.txn(TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(pair.getKey())
                                .setTarget(Compare.CompareTarget.CREATE)
                                .setCreateRevision(0))
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                        .build())
                .thenApply(TxnResponse::getSucceeded);
    }

    private void count(Put put) {
        try {
            if (put.written().join()) {
                restored.incrementAndGet();
            } else {
                existing++;
            }
        } catch (CompletionException e) {
            String reason = Clients.reason(e);
            if (Status.fromThrowable(e).getCode() == Status.Code.NOT_FOUND) {
                expired++;
            } else if (reason.contains("request is too large") || reason.contains("larger than max")) {
                tooLarge++;
                warn(Commands.printable(put.key().toStringUtf8()) + " is not restored: " + reason
                        + "; raise the members' --max-request-bytes");
            } else {
                throw e;
            }
        }
    }
}
