package dev.quoin.server.bootstrap;

import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.config.MembershipFiles.UsedForce;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets {@code --force-new-cluster} count once, however long it stays in the settings. A start with the flag leaves a record, and a start
 * without it deletes that. The record names the directory and the peer URLs, so that a copy elsewhere can still be forced.
 */
final class ForceFlag {
    private static final Logger LOG = LoggerFactory.getLogger(ForceFlag.class);

    private final boolean isSet;
    private final UsedForce here;
    private final MembershipFiles files;

    ForceFlag(MemberOptions options, MembershipFiles files) {
        this.files = files;
        isSet = options.cluster().forceNewCluster();
        here = new UsedForce(
                options.directory().root().toAbsolutePath().normalize().toString(),
                String.join(",", options.advertisePeerUrls().stream().sorted().toList()));
    }

    /**
     * Returns whether this start forces the member.
     *
     * @param isAlone whether the log has no other member, so that there is nothing to force
     * @throws BootException if this may be the member that was forced before as well as a copy of it
     */
    boolean counts(boolean isAlone) throws IOException, BootException {
        Optional<UsedForce> used = isSet ? files.usedForce() : Optional.empty();
        if (used.isEmpty()) {
            return isSet;
        } else if (isAlone) {
            return false;
        }
        boolean hasMoved = !used.get().directory().equals(here.directory());
        boolean hasOtherUrls = !used.get().peerUrls().equals(here.peerUrls());
        if (hasMoved != hasOtherUrls) {
            throw new BootException("--force-new-cluster has been used on this data before, in "
                    + used.get().directory() + " with the peer URLs "
                    + used.get().peerUrls()
                    + ". If this is the same member, remove the flag. To force this data once more, delete "
                    + files.usedForcePath());
        } else if (!hasMoved) {
            LOG.warn(
                    "ignoring --force-new-cluster, because the last start had it too; remove the flag. To force this member"
                            + " once more, delete {} and restart it",
                    files.usedForcePath());
        }
        return hasMoved;
    }

    /** Call it once a force is in the log, and before the member sends a message. A new log uses the flag up too. */
    void recordStart() throws IOException {
        files.setUsedForce(isSet ? here : null);
    }
}
