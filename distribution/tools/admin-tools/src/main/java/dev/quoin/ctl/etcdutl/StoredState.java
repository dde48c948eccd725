package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.StoragePlan;
import dev.quoin.server.bootstrap.StoragePlan.Source;
import dev.quoin.server.bootstrap.StoragePlanner;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The database that a member has.
 *
 * @param database all pairs, or null where the log alone holds them, from its first entry on
 * @param store what to close after it
 */
record StoredState(
        @Nullable BackendSnapshot database, @Nullable StateStore store) implements AutoCloseable {

    /**
     * The plan for a stopped Quoin member. One that would replace a backend on disk is refused: only the member does that.
     *
     * @param withLog see {@link StoragePlanner#planOffline}
     */
    static StoragePlan plan(OfflineMember member, boolean withLog) throws IOException, CommandException {
        StoppedMember.requireStopped(member);
        // Refuses the directory of a newer release.
        member.stateFile().read();
        StoragePlan plan;
        try {
            plan = member.planner().planOffline(withLog);
        } catch (BootException e) {
            throw new CommandException(String.valueOf(e.getMessage()), e);
        }
        if (plan.source() == Source.ETCD_DATABASE) {
            throw new CommandException(plan.file() + " has not been imported yet; nothing was changed. Start the member"
                    + " once to import it, or, to stay with etcd, delete "
                    + member.files().backend());
        }
        if (plan.source() == Source.RECEIVED_SNAPSHOT
                || (plan.source() != Source.BACKEND && member.backend().durable(member.snapDirectory()))) {
            throw new CommandException(plan.reason() + ": start the member once to rebuild it from " + plan.file()
                    + "; nothing was changed");
        }
        return plan;
    }

    /** Opens the source of a {@link #plan}, and takes over its store. */
    static StoredState of(OfflineMember member, StoragePlan plan) throws IOException, CommandException {
        StateStore store = plan.store();
        if (store == null) {
            return plan.source() == Source.LOG
                    ? new StoredState(null, null)
                    : ofCheckpoint(member.images(), plan.file());
        }
        try {
            return new StoredState(store.pin(), store);
        } catch (IOException | RuntimeException e) {
            try (store) {
                throw e;
            }
        }
    }

    static StoredState ofCheckpoint(DatabaseImages images, Path file) throws IOException, CommandException {
        try {
            return new StoredState(images.readVerified(file), null);
        } catch (DamagedImageException e) {
            throw new CommandException(e.getMessage() + "; nothing was changed. Start the member once: it rebuilds its"
                    + " data without this checkpoint, or says what it needs");
        }
    }

    static boolean isCheckpoint(String name) {
        return name.matches("[0-9a-f]{16}\\.checkpoint");
    }

    /** Index of the last entry whose effect is in the database; 0 where there is none. */
    long index() throws IOException {
        return database == null ? 0 : ConsistentIndex.read(database);
    }

    @Override
    public void close() throws IOException {
        if (database != null) {
            database.close();
        }
        if (store != null) {
            store.close();
        }
    }
}
