package dev.quoin.server.admission;

import dev.quoin.api.env.Disk;
import dev.quoin.gocompat.datadir.DataLayout;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The data of a member that has left its cluster, or whose place another process has. It is set aside, so that the member can join anew. */
public final class ObsoleteData {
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

    /** Returns the reason why the data of a member is obsolete when another process runs as that member. */
    static String duplicateOf(PeerState original) {
        return "the data directory is a copy of that of " + original.self().describe() + ", which is running";
    }

    /** Sets obsolete data aside if the settings let the member join again, and otherwise refuses it. */
    void setAside() throws IOException, BootException {
        String departure = files.departure();
        boolean replaces = AutomaticMembership.isEnabled(options, dependencies)
                && dependencies.discovery().replaces();
        boolean left = departure.equals(DataLayout.LEFT);
        if (departure.isEmpty() || departure.equals(DataLayout.LEAVING) || (left && !replaces)) {
            return;
        } else if (!replaces && !options.isListed()) {
            throw new BootException(
                    departure + ". To join that cluster anew, start with --members, or with --join and --join-replace."
                            + " To go on with this data, stop the other processes and delete " + files.departurePath());
        }
        Path kept = options.directory().root().resolve(DataLayout.SET_ASIDE);
        move(kept);
        LOG.atWarn()
                .addKeyValue("path", kept)
                .addKeyValue("reason", left ? "the member has left its cluster" : departure)
                .log("set the member's data aside, so that it can join anew");
    }

    /** Only the latest data is kept. The file that demands the move goes with the last step, so that a crash repeats the rest. */
    private void move(Path kept) throws IOException {
        Disk disk = dependencies.disk();
        DataDirectory directory = options.directory();
        Path member = directory.root().resolve(DataDirectory.MEMBER);
        Path keptLog = directory.wal().resolve(DataLayout.SET_ASIDE);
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
        disk.syncDirectory(directory.root());
    }
}
