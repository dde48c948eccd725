package dev.quoin.ctl.etcdutl;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import dev.quoin.api.snapshot.DatabaseImage;
import dev.quoin.api.snapshot.DigestChannel;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.ctl.offline.ImageFile;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.server.offline.NewCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A database with changes that are held in memory until it is written as a whole. */
final class EditedDatabase implements BackendSnapshot {
    private final @Nullable BackendSnapshot base;
    private final Set<Bucket> cleared = EnumSet.noneOf(Bucket.class);

    /** An empty value is a deletion. */
    private final Map<Bucket, NavigableMap<byte[], Optional<byte[]>>> changes = new EnumMap<>(Bucket.class);

    /** Changes {@code base}, which stays the caller's to close; null for an empty database. */
    EditedDatabase(@Nullable BackendSnapshot base) {
        this.base = base;
    }

    void put(Bucket bucket, byte[] key, byte[] value) {
        changes(bucket).put(key, Optional.of(value));
    }

    void putMeta(String name, byte[] value) {
        put(Bucket.META, name.getBytes(UTF_8), value);
    }

    void deleteMeta(String name) {
        changes(Bucket.META).put(name.getBytes(UTF_8), Optional.empty());
    }

    /** Forgets the members, present and removed. */
    void clearMembers() {
        cleared.addAll(List.of(Bucket.MEMBERS, Bucket.MEMBERS_REMOVED));
        deleteMeta(StoreSchema.CONF_STATE);
    }

    void replaceMembers(NewCluster cluster) throws IOException {
        boolean hadConfState = !Schema.text(this, StoreSchema.CONF_STATE).isEmpty();
        clearMembers();
        cluster.memberRecords().forEach((id, json) -> put(Bucket.MEMBERS, id.getBytes(UTF_8), json.getBytes(UTF_8)));
        if (hadConfState) {
            putMeta(StoreSchema.CONF_STATE, cluster.confStateJson().getBytes(UTF_8));
        }
    }

    /** Makes the same changes to the store that the base was read from. */
    void applyTo(StoreTxn txn) {
        assert cleared.isEmpty() : "members are replaced in new directories only";
        changes.forEach((bucket, pairs) -> pairs.forEach((key, value) ->
                value.ifPresentOrElse(bytes -> txn.put(bucket, key, bytes), () -> txn.delete(bucket, key))));
    }

    /**
     * Writes and syncs a new bbolt file.
     *
     * @param checkpoint whether it is one, and so ends with its SHA-256
     */
    void write(OfflineMember member, Path file, boolean checkpoint, Progress progress) throws IOException {
        try (DiskFile target = member.disk().create(file)) {
            if (checkpoint) {
                // The digest covers the meta pages first, so the layout must be known in advance.
                progress.step("Reading the database", 0);
                DatabaseImage image = member.images().prepare(this);
                var channel = new DigestChannel(ForwardingDiskFile.appenderOf(target));
                image.writeTo(channel, progress.step("Writing the database", image.size()));
                channel.finish();
            } else {
                long estimate = base == null ? 0 : new ImageFile(base).knownSize();
                new ImageFile(this).writeTo(target, progress.step("Writing the database", estimate));
            }
            target.sync();
        }
    }

    private NavigableMap<byte[], Optional<byte[]>> changes(Bucket bucket) {
        return changes.computeIfAbsent(bucket, unused -> new TreeMap<>(Arrays::compareUnsigned));
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        try (Cursor cursor = scan(bucket, key, Arrays.copyOf(key, key.length + 1))) {
            return cursor.next() ? cursor.value() : null;
        }
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        NavigableMap<byte[], Optional<byte[]>> changed = changes(bucket).tailMap(from, true);
        return new Merge(
                base == null || cleared.contains(bucket) ? null : base.scan(bucket, from, to),
                new ArrayDeque<>((to == null ? changed : changed.headMap(to, false)).entrySet()));
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        long count = 0;
        try (Cursor cursor = scan(bucket, new byte[0], null)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    @Override
    public void close() {}

    private static final class Merge implements Cursor {
        private final @Nullable Cursor stored;
        private final Deque<Map.Entry<byte[], Optional<byte[]>>> changed;
        private boolean advance = true;
        private boolean more = true;
        private byte[] key = {};
        private byte[] value = {};

        Merge(@Nullable Cursor stored, Deque<Map.Entry<byte[], Optional<byte[]>>> changed) {
            this.stored = stored;
            this.changed = changed;
        }

        @Override
        public boolean next() throws BackendException {
            while (true) {
                if (advance) {
                    more = more && stored != null && stored.next();
                }
                int order = 1;
                if (more && stored != null) {
                    order = changed.isEmpty()
                            ? -1
                            : Arrays.compareUnsigned(
                                    stored.key(), changed.getFirst().getKey());
                }
                advance = order <= 0;
                if (order < 0 && stored != null) {
                    key = stored.key();
                    value = stored.value();
                    return true;
                }
                if (changed.isEmpty()) {
                    return false;
                }
                Map.Entry<byte[], Optional<byte[]>> change = changed.removeFirst();
                if (change.getValue().isPresent()) {
                    key = change.getKey();
                    value = change.getValue().get();
                    return true;
                }
            }
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return value;
        }

        @Override
        public void close() {
            if (stored != null) {
                stored.close();
            }
        }
    }
}
