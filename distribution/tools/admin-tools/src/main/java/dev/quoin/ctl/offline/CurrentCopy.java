package dev.quoin.ctl.offline;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.ctl.CommandException;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.StoragePlan;
import dev.quoin.server.bootstrap.StoragePlan.Source;
import dev.quoin.server.bootstrap.StoragePlanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The copy of a stopped member's data that its {@link StoragePlanner} chooses: the backend, or for a backend in memory a
 * checkpoint or the log alone.
 *
 * @param store the open backend, which the caller closes; null for one in memory
 * @param checkpoint null where the backend or the log alone is the source
 * @param start the snapshot from which the log is read
 */
public record CurrentCopy(
        @Nullable StateStore store, @Nullable Path checkpoint, Optional<StoredSnapshot> start) {

    /**
     * Refuses a directory whose backend on disk is to be replaced: only the member does that.
     *
     * @param withLog see {@link StoragePlanner#planOffline}
     */
    public static CurrentCopy of(OfflineMember member, boolean withLog) throws IOException, CommandException {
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
                    + member.backendDirectory());
        }
        if (plan.source() == Source.RECEIVED_SNAPSHOT
                || (plan.source() != Source.BACKEND && member.backend().durable(member.snapDirectory()))) {
            throw new CommandException(plan.reason() + ": start the member once to rebuild it from " + plan.file()
                    + "; nothing was changed");
        }
        return new CurrentCopy(plan.store(), plan.source() == Source.CHECKPOINT ? plan.file() : null, plan.start());
    }

    /** The index of the last entry whose effect is in a database. */
    public static long index(BackendSnapshot database) throws IOException {
        return ConsistentIndex.read(database);
    }

    /** Whether two databases hold the same records. */
    public static boolean same(BackendSnapshot one, BackendSnapshot other) throws IOException {
        return StoragePlanner.samePairs(one, other);
    }
}
