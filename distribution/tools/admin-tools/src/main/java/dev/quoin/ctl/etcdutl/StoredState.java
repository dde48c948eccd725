package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.server.offline.CurrentCopy;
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

    /** The current copy of a Quoin member's data; the member must be stopped. */
    static CurrentCopy plan(OfflineMember member, boolean withLog) throws IOException, CommandException {
        StoppedMember.requireStopped(member);
        return member.currentCopy(withLog);
    }

    /** Opens the result of {@link #plan}, and takes over its store. */
    static StoredState of(OfflineMember member, CurrentCopy plan) throws IOException, CommandException {
        StateStore store = plan.store();
        if (store == null) {
            Path checkpoint = plan.checkpoint();
            return checkpoint == null ? new StoredState(null, null) : ofCheckpoint(member.images(), checkpoint);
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
        return name.matches(DataLayout.CHECKPOINT_PATTERN);
    }

    /** Index of the last entry whose effect is in the database; 0 where there is none. */
    long index() throws IOException {
        return database == null ? 0 : CurrentCopy.index(database);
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
