package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;

/** Chooses the token of a restored cluster for which none is given. etcd's constant gives all clusters with the same URLs one ID. */
final class RestoredToken {
    private RestoredToken() {}

    /** For a member that is alone. */
    static String random() {
        return UUID.randomUUID().toString();
    }

    /**
     * For members that are restored separately. It follows from the snapshot's members and its last write, so all get the same. A member that is
     * raised to another revision gets another one, and so cannot serve beside them.
     */
    static String of(BackendSnapshot snapshot, long raisedTo) throws IOException {
        CRC32C members = new CRC32C();
        try (BackendSnapshot.Cursor ids = snapshot.scan(Bucket.MEMBERS, new byte[0], null)) {
            while (ids.next()) {
                members.update(ids.key());
            }
        }
        long revision = Schema.latestRevision(snapshot);
        CRC32C written = new CRC32C();
        try (BackendSnapshot.Cursor records = snapshot.scan(Bucket.KEY, Schema.number(revision), null)) {
            while (records.next()) {
                written.update(ByteBuffer.wrap(records.value()));
            }
        }
        return "restored-" + members.getValue() + "-" + revision + "-" + written.getValue() + "-" + raisedTo;
    }
}
