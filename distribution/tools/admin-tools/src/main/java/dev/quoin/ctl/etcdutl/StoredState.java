package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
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

    static final StoredState NONE = new StoredState(null, null);

    /**
     * The current copy of a stopped Quoin member's data: the backend, which the caller closes, or for a backend in memory a
     * checkpoint or the log alone. Refuses a directory whose backend on disk is to be replaced: only the member does that.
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

    /** Opens the result of {@link #plan}, and takes over its store. */
    static StoredState of(OfflineMember member, StoragePlan plan) throws IOException, CommandException {
        StateStore store = plan.store();
        if (store == null) {
            return plan.source() == Source.LOG ? NONE : ofCheckpoint(member.images(), plan.file());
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
