package dev.quoin.ctl.etcdutl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.common.datadir.RestartRevision;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The encodings of etcd's buckets {@code key} and {@code meta}. */
final class Schema {
    /** The highest revision that a command writes. */
    static final long REVISION_MAX = RestartRevision.MAX;

    /** The main revision, an underscore and the sub revision; a tombstone has a {@code t} after them. */
    private static final int REVISION_BYTES = 17;

    private Schema() {}

    static byte[] revisionKey(long main) {
        return RestartRevision.key(main);
    }

    static long revision(byte[] key) throws IOException {
        if (key.length < REVISION_BYTES || key.length > REVISION_BYTES + 1 || key[Long.BYTES] != '_') {
            throw new IOException("the database is damaged: " + Arrays.toString(key) + " is not a revision");
        }
        return ByteBuffer.wrap(key).getLong();
    }

    static boolean tombstone(byte[] key) {
        return key.length > REVISION_BYTES;
    }

    /** The user's key in a record of the bucket {@code key}. */
    static ByteString userKey(byte[] record) throws IOException {
        // The value is not copied, and the key is, so that it does not keep the record.
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(record).newCodedInput();
        input.enableAliasing(true);
        return ByteString.copyFrom(KeyValue.parseFrom(input).getKey().asReadOnlyByteBuffer());
    }

    static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    /** A number or revision in {@code meta}; 0 where it is missing. */
    static long number(BackendSnapshot database, String name) throws IOException {
        byte[] value = database.get(Bucket.META, name.getBytes(UTF_8));
        return value == null || value.length < Long.BYTES
                ? 0
                : ByteBuffer.wrap(value).getLong();
    }

    /** A text in {@code meta}; empty where it is missing. */
    static String text(BackendSnapshot database, String name) throws IOException {
        byte[] value = database.get(Bucket.META, name.getBytes(UTF_8));
        return value == null ? "" : new String(value, UTF_8);
    }

    /** The compacted revision of a member that starts on the database; 0 for none. */
    static long compacted(BackendSnapshot database) throws IOException {
        return Math.max(
                number(database, StoreSchema.SCHEDULED_COMPACTION), number(database, StoreSchema.FINISHED_COMPACTION));
    }

    /** The revision of the last record, or the compacted one if that is higher; 0 for none. */
    static long latestRevision(BackendSnapshot database) throws IOException {
        long latest = Math.max(0, compacted(database));
        // A binary search, because a cursor only moves forward. No record has a revision above the bound.
        long bound = Long.MAX_VALUE;
        while (latest < bound) {
            long middle = bound - ((bound - latest) >>> 1);
            try (BackendSnapshot.Cursor records = database.scan(Bucket.KEY, number(middle), null)) {
                if (records.next()) {
                    latest = Math.max(middle, revision(records.key()));
                } else {
                    bound = middle - 1;
                }
            }
        }
        return latest;
    }
}
