package dev.quoin.server.membership;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members in the database's buckets. Quoin reads the v2 tree; tools read these, and so does etcd from 3.6 on, which would
 * take a stale record here for a member. The apply thread.
 */
final class MemberBuckets {

    private static final Logger LOG = LoggerFactory.getLogger(MemberBuckets.class);
    private static final byte[] REMOVED = "removed".getBytes(StandardCharsets.UTF_8);

    /** The ids that {@link #read} found. */
    private List<Long> found = List.of();

    /** The members in the bucket. Call it outside a transaction. */
    List<ClusterMember> read(StateStore store) throws IOException {
        List<Long> ids = new ArrayList<>();
        List<ClusterMember> members = new ArrayList<>();
        try (BackendSnapshot pinned = store.pin();
                BackendSnapshot.Cursor cursor = pinned.scan(Bucket.MEMBERS, new byte[0], null)) {
            while (cursor.next()) {
                ids.add(Long.parseUnsignedLong(new String(cursor.key(), StandardCharsets.UTF_8), 16));
                members.add(MembershipJson.parse(new String(cursor.value(), StandardCharsets.UTF_8))
                        .member());
            }
        }
        found = ids;
        return members;
    }

    void put(StoreTxn txn, ClusterMember member) {
        txn.put(Bucket.MEMBERS, key(member.id()), MembershipJson.member(member).getBytes(StandardCharsets.UTF_8));
    }

    void remove(StoreTxn txn, long id) {
        txn.delete(Bucket.MEMBERS, key(id));
        txn.put(Bucket.MEMBERS_REMOVED, key(id), REMOVED);
    }

    /**
     * Makes the bucket hold exactly these members. It may be stale: etcdctl 3.4 leaves the members of the old cluster in a
     * database that it restores, and some releases of etcd 3.5 did not record there that a learner was promoted.
     */
    void align(StoreTxn txn, List<ClusterMember> members) {
        for (long id : found) {
            if (members.stream().noneMatch(member -> member.id() == id)) {
                LOG.atWarn()
                        .addKeyValue("member-id", MemberIds.hex(id))
                        .log("removed a left-over member from the database");
                remove(txn, id);
            }
        }
        members.forEach(member -> put(txn, member));
    }

    private static byte[] key(long id) {
        return MemberIds.hex(id).getBytes(StandardCharsets.UTF_8);
    }
}
