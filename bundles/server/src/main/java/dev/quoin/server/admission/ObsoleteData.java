package dev.quoin.server.admission;

import dev.quoin.api.env.Disk;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.config.MembershipFiles.Departure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets the data of a member aside that no longer belongs to its cluster, so that the member can join anew. */
public final class ObsoleteData {
    /** The name of a directory with data that an operator has given up, without its number. */
    static final String GIVEN_UP = DataLayout.MEMBER + "." + DataLayout.GIVEN_UP + "-";

    private static final Logger LOG = LoggerFactory.getLogger(ObsoleteData.class);

    private final MemberOptions options;
    private final MemberDependencies dependencies;
    private final MembershipFiles files;

    /** The data directory has turned out to be obsolete, and has to be opened again. */
    public static final class FoundException extends IOException {
        private static final long serialVersionUID = 1L;

        FoundException(String reason) {
            super(reason);
        }
    }

    ObsoleteData(MemberOptions options, MemberDependencies dependencies) {
        this.options = options;
        this.dependencies = dependencies;
        files = new MembershipFiles(options.directory(), dependencies.disk());
    }

    /** Sets the data aside if the file {@code departure} asks for that. Refuses it if the member could not join again. */
    void setAside() throws IOException, BootException {
        Departure departure = files.departure();
        Mode mode = Mode.of(options, dependencies);
        boolean replaces = mode != Mode.FLAGS && dependencies.discovery().replaces();
        if (departure == Departure.NONE
                || departure == Departure.LEAVING
                || (departure == Departure.LEFT && !replaces)) {
            return;
        }
        String reason = files.departureReason();
        if (!replaces && mode != Mode.LIST) {
            throw new BootException(
                    reason + ". To set this data aside and join that cluster anew, start with --members, or with"
                            + " --join and --join-replace. To go on with this data, stop the other processes and delete "
                            + files.departurePath());
        }
        boolean mayBeOnlyCopy =
                departure == Departure.GIVEN_UP || files.otherHistory().isPresent();
        Path kept = options.directory().root().resolve(mayBeOnlyCopy ? unusedName() : DataLayout.SET_ASIDE);
        move(kept);
        LOG.atWarn()
                .addKeyValue("path", kept)
                .addKeyValue("reason", reason)
                .log("set the member's data aside, so that it can join anew");
    }

    /** Nothing ever replaces data that may be the only copy of some writes. */
    private String unusedName() {
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> GIVEN_UP + number)
                .filter(name ->
                        !dependencies.disk().exists(options.directory().root().resolve(name)))
                .findFirst()
                .orElseThrow();
    }

    /** The file that demands the move goes with the last step, so that a crash repeats the rest. */
    private void move(Path kept) throws IOException, BootException {
        Disk disk = dependencies.disk();
        DataDirectory directory = options.directory();
        Path member = directory.root().resolve(DataDirectory.MEMBER);
        Path keptLog = directory.wal().resolve(kept.getFileName());
        if (disk.exists(kept)) {
            disk.delete(keptLog);
            disk.delete(kept);
            disk.syncDirectory(directory.root());
        }
        if (!directory.wal().startsWith(member)) {
            // It may be a mount point, and so cannot be renamed.
            disk.createDirectories(keptLog);
            for (String name : disk.list(directory.wal())) {
                if (name.endsWith(".wal")) {
                    disk.rename(directory.wal().resolve(name), keptLog.resolve(name));
                }
            }
            disk.syncDirectory(keptLog);
            disk.syncDirectory(directory.wal());
        }
        disk.rename(member, kept);
        // The member would otherwise start from the old log, without its snapshots and its store.
        boolean logStays = dependencies.logs().exists(directory.wal());
        if (logStays) {
            disk.rename(kept, member);
        }
        disk.syncDirectory(directory.root());
        if (logStays) {
            throw new BootException("cannot set the data aside, because the provider of the WAL keeps the log of "
                    + directory.wal() + " in files of its own; move them away, and start the member again");
        }
    }
}
