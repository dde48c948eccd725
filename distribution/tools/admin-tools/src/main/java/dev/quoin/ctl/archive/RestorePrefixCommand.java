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
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongConsumer;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

@Command(
        name = "restore-prefix",
        description = {
            "Puts the keys that a prefix had at one moment back into a running cluster.",
            "It deletes nothing, and can be repeated. A key whose lease has ended is skipped."
        },
        mixinStandardHelpOptions = true)
final class RestorePrefixCommand extends ReadingCommand {

    private static final int IN_FLIGHT_MAX = 16;

    @ArgGroup(multiplicity = "1")
    private TargetOptions point = new TargetOptions();

    @Mixin
    private TimelineOption timeline = new TimelineOption();

    @Option(names = "--prefix", required = true, description = "The keys that begin so.")
    private String prefix = "";

    @Option(names = "--overwrite", description = "Also replace the keys that exist now.")
    private boolean overwrite;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    private long restored;
    private long existing;
    private long expired;
    private long tooLarge;

    @Override
    int run(ArchiveStore store) throws IOException, CommandException {
        if (prefix.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--prefix is empty; to restore all keys, use export");
        }
        ByteString start = Keys.of(prefix);
        try (Client client = cluster.connect();
                Scratch scratch = scratch()) {
            // Before the replay, which may take long.
            client.range(RangeRequest.newBuilder()
                            .setKey(start)
                            .setCountOnly(true)
                            .build())
                    .join();
            try (Replica replica = new Restorer(store, scratch, this).restore(point.target(timeline));
                    KeyRange keys = replica.keyValues().openRange(start, Keys.prefixEnd(start), 0)) {
                if (keys.count() == 0) {
                    warn(
                            "no key had this prefix then; 'quoin archive log --deletes' shows the revision of a deletion: take the one before it");
                }
                put(client, keys);
                print(
                        "Restored " + restored + " keys of " + replica.point() + "; skipped " + existing
                                + " that exist and " + expired + " whose lease has ended",
                        Map.of(
                                "restored",
                                restored,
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
            throw new CommandException("stopped after " + restored + " keys: " + Clients.reason(e), e);
        } catch (CompactedException | FutureRevisionException e) {
            throw new IllegalStateException("nothing else uses the replica", e);
        }
        return tooLarge == 0 ? 0 : 1;
    }

    private record Put(ByteString key, CompletableFuture<Boolean> written) {}

    private void put(Client client, KeyRange keys) throws IOException, CompactedException {
        LongConsumer done = begin("Putting the keys", keys.count());
        Deque<Put> calls = new ArrayDeque<>();
        KeyRange.Cursor cursor = keys.cursor(RangeContent.KEYS_AND_VALUES);
        for (KeyValue pair = cursor.next(); pair != null; pair = cursor.next()) {
            calls.add(new Put(pair.getKey(), put(client, pair)));
            if (calls.size() == IN_FLIGHT_MAX) {
                count(calls.remove());
                done.accept(restored + existing + expired + tooLarge);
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
                restored++;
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
