package dev.quoin.ctl.etcdutl;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.LogContent;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.server.offline.NewCluster;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Writes the data directory of a restored member. It is no part of the command, because picocli loads the types of a command's methods, and a
 * distribution may lack the server's.
 */
final class RestoredDirectory {
    private RestoredDirectory() {}

    /** The log begins with the entries that add the members, and a snapshot of them. */
    static void write(
            EditedDatabase database, NewCluster cluster, OfflineMember member, DigestCheck digest, Progress progress)
            throws IOException {
        List<Entry> entries = cluster.bootstrapEntries();
        long index = entries.size();
        database.replaceMembers(cluster);
        database.putMeta(StoreSchema.CONSISTENT_INDEX, Schema.number(index));
        V2Store tree = member.v2Stores().create();
        cluster.writeTo(tree);
        HardState hardState = new HardState(1, cluster.confState().voters().get(0), index);
        NewDirectory.Start snapshot =
                new NewDirectory.Start(new SnapshotMetadata(cluster.confState(), index, 1), tree.snapshot());
        try (NewDirectory directory = new NewDirectory(member)) {
            directory.begin();
            directory.writeDatabase(database, progress);
            directory.writeLog(new LogContent(cluster.metadata(), hardState, entries), Optional.of(snapshot));
            progress.step("Verifying the snapshot", 0);
            digest.await();
            directory.commit();
        }
    }
}
