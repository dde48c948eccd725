package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.DirectoryOptions;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "migrate-v2",
        description = {
            "Copies the v2 keys of a stopped member to v3; this is 'etcdctl migrate' of etcd 3.4.",
            "Run it on every member, with all members stopped at the same Raft index. The v2 keys are kept."
        })
final class MigrateV2Command extends OfflineCommand {
    private static final String KEYS = "/1";

    @Mixin
    private DirectoryOptions directories = new DirectoryOptions();

    @Option(
            names = "--transformer",
            paramLabel = "PROGRAM",
            description = "Program that converts the keys. It reads v2 nodes as JSON on standard input, and"
                    + " writes KeyValue messages to standard output, each preceded by its length (8 bytes,"
                    + " little-endian).")
    private String transformer = "";

    @Option(
            names = "--no-ttl",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Leave out keys that have a TTL. Otherwise they are copied, and do not expire.")
    private boolean noTtl;

    @Override
    void run() throws IOException, CommandException {
        if (transformer.isEmpty()) {
            out().println("using default transformer");
        }
        OfflineMember member = directories.member().requireReadable();
        try (StoppedMember stopped = StoppedMember.open(member)) {
            Optional<StoredSnapshot> snapshot = stopped.snapshot();
            V2Store tree = member.tree(snapshot);
            List<Entry> entries = stopped.takeLog().entries();
            member.replay(tree, entries);
            List<V2Node> nodes = nodes(tree);
            if (nodes.stream().allMatch(node -> node.key().equals(KEYS))) {
                out().println("no v2 keys to migrate");
                return;
            }
            EditedDatabase database = new EditedDatabase(stopped.database());
            if (stopped.isQuoin()) {
                requireApplied(entries, Schema.number(database, StoreSchema.CONSISTENT_INDEX));
            }
            for (KeyValue pair : transform(nodes)) {
                add(database, pair);
            }
            // etcd up to 3.4 does not advance this index for v2 entries, but refuses a database behind the snapshot.
            long index = Math.max(
                    Schema.number(database, StoreSchema.CONSISTENT_INDEX),
                    StoppedMember.mark(snapshot).index());
            database.putMeta(StoreSchema.CONSISTENT_INDEX, Schema.number(index));
            stopped.commitUnlogged(database, progress());
        }
        out().println("finished transforming keys");
    }

    /** A v3 write that is replayed after the migration would get another revision than it had, and has on other members. */
    private static void requireApplied(List<Entry> entries, long applied) throws IOException, CommandException {
        for (Entry entry : entries) {
            if (entry.index() <= applied
                    || entry.type() != EntryType.NORMAL
                    || HighestVersion.hasV2Entry(List.of(entry))) {
                continue;
            }
            InternalRaftRequest request = InternalRaftRequest.parseFrom(entry.data());
            if (request.hasPut() || request.hasDeleteRange() || request.hasTxn()) {
                throw new CommandException(
                        "the WAL has v3 writes that the database lacks; nothing was changed. Start the"
                                + " member, switch it from the memory engine if it is on that, and stop it with SIGTERM");
            }
        }
    }

    /** Each directory before its children. */
    private List<V2Node> nodes(V2Store tree) {
        List<V2Node> nodes = new ArrayList<>();
        Deque<V2Node> pending = new ArrayDeque<>();
        try {
            pending.push(tree.get(KEYS, true, true).node());
        } catch (V2Exception missing) {
            return nodes;
        }
        while (!pending.isEmpty()) {
            V2Node node = pending.pop();
            if (!noTtl || node.expirationNanos() == 0) {
                nodes.add(node);
            }
            for (int i = node.nodes().size() - 1; i >= 0; i--) {
                pending.push(node.nodes().get(i));
            }
        }
        return nodes;
    }

    private List<KeyValue> transform(List<V2Node> nodes) throws IOException, CommandException {
        if (transformer.isEmpty()) {
            return Transformer.standard(nodes);
        }
        try {
            return Transformer.run(transformer, nodes);
        } catch (IOException | CommandException e) {
            out().println("failed to transform keys");
            throw e;
        }
    }

    /** A key's revision is its v2 index. etcd overwrites a v3 record at that revision; here that is refused. */
    private static void add(EditedDatabase database, KeyValue pair) throws IOException, CommandException {
        long revision = pair.getModRevision();
        String key = pair.getKey().toStringUtf8();
        if (key.isEmpty() || revision < 1 || revision > Schema.REVISION_MAX) {
            throw new CommandException(
                    "the key \"" + key + "\" with mod_revision " + revision + " is not valid; nothing was changed");
        }
        byte[] record = pair.toByteArray();
        try (BackendSnapshot.Cursor taken =
                database.scan(Bucket.KEY, Schema.revisionKey(revision), Schema.revisionKey(revision + 1))) {
            if (taken.next() && !Arrays.equals(taken.value(), record)) {
                throw new CommandException("\"" + key + "\" would overwrite the v3 key \""
                        + Schema.userKey(taken.value()).toStringUtf8() + "\" at revision " + revision
                        + "; nothing was changed. Copy the keys with a client instead");
            }
        }
        database.put(Bucket.KEY, Schema.revisionKey(revision), record);
    }
}
