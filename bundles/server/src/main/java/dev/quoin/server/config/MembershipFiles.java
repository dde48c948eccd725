package dev.quoin.server.config;

import static dev.quoin.common.datadir.DataLayout.BOOTSTRAP_REQUEST;
import static dev.quoin.common.datadir.DataLayout.DEPARTURE;
import static dev.quoin.common.datadir.DataLayout.FORCED;
import static dev.quoin.common.datadir.DataLayout.FORCE_USED;
import static dev.quoin.common.datadir.DataLayout.FORKS;
import static dev.quoin.common.datadir.DataLayout.FOUNDERS;
import static dev.quoin.common.datadir.DataLayout.JOINING;
import static dev.quoin.common.datadir.DataLayout.LISTED_AS;
import static dev.quoin.common.datadir.DataLayout.NEW_ID;
import static dev.quoin.common.datadir.DataLayout.OTHER_HISTORY;

import com.google.gson.Gson;
import dev.quoin.api.env.Disk;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.WriteCounters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in which a member keeps its way into its cluster and out of it. {@code distribution/docs/data-directory.md} has their
 * formats. Any thread that may block.
 */
public final class MembershipFiles {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipFiles.class);
    private static final int FORKS_MAX = 16;
    private static final Gson GSON = new Gson();

    private final TextFiles files;

    /** What the file {@code departure} says. */
    public enum Departure {
        NONE,
        /** An embedded member has begun to leave its cluster. */
        LEAVING,
        LEFT,
        /** The data may have writes that the other history lacks. A second line may have the reason. */
        GIVEN_UP,
        /** The member has found that its data is no longer a member's, and the file has the reason. */
        OBSOLETE
    }

    /**
     * A force that is not complete yet.
     *
     * @param applied what the member had applied when it was forced. A crash can leave its store and its commit index behind that
     * @param snapshotIndex the index of the snapshot with the raised revision, or 0 while the store is still that of the log
     * @param revisionBefore the revision at the end of the log, or 0 while it has not been raised
     */
    public record AcceptedForce(long applied, WriteCounters writes, long snapshotIndex, long revisionBefore) {
        /** The force of a member that was not running. */
        public static final AcceptedForce UNKNOWN = new AcceptedForce(0, WriteCounters.UNKNOWN, 0, 0);

        public AcceptedForce {
            Objects.requireNonNull(writes);
        }

        public AcceptedForce withSnapshotIndex(long index) {
            return new AcceptedForce(applied, writes, index, revisionBefore);
        }

        public AcceptedForce withRevisionBefore(long revision) {
            return new AcceptedForce(applied, writes, snapshotIndex, revision);
        }
    }

    /** Where a member ran that was started with {@code --force-new-cluster}. */
    public record UsedForce(String directory, String peerUrls) {
        public UsedForce {
            Objects.requireNonNull(directory);
            Objects.requireNonNull(peerUrls);
        }
    }

    public MembershipFiles(DataDirectory directory, Disk disk) {
        files = new TextFiles(directory, disk);
    }

    /** Returns the ID that the member of this name has drawn, and has not created a log for. */
    public OptionalLong newId(String name) throws IOException {
        String[] fields = line(NEW_ID).split(" ", 2);
        return fields.length == 2 && fields[0].matches("[0-9a-f]{1,16}") && fields[1].equals(name)
                ? OptionalLong.of(Long.parseUnsignedLong(fields[0], 16))
                : OptionalLong.empty();
    }

    public void setNewId(long id, String name) throws IOException {
        deleteBootstrapRequest();
        files.set(NEW_ID, MemberIds.hex(id) + " " + name + "\n");
    }

    /** Call it before the member sends a message, so that the ID is lost together with the log. */
    public void deleteNewId() throws IOException {
        deleteBootstrapRequest();
        files.set(NEW_ID, null);
    }

    /** Returns whether an operator has let the member with the {@link #newId} bootstrap a cluster. */
    public boolean hasBootstrapRequest() {
        return files.disk().exists(files.path(BOOTSTRAP_REQUEST));
    }

    public void deleteBootstrapRequest() throws IOException {
        if (hasBootstrapRequest()) {
            files.disk().delete(files.path(BOOTSTRAP_REQUEST));
            files.disk().syncDirectory(files.directory().snap());
        }
    }

    /** Returns the members with which this one has bootstrapped the given cluster from {@code --members}, or none. */
    public List<ClusterMember> founders(long clusterId) throws IOException {
        List<ClusterMember> founders = members(FOUNDERS);
        return MemberIds.listedCluster(founders) == clusterId ? founders : List.of();
    }

    public void setFounders(List<ClusterMember> founders) throws IOException {
        setMembers(FOUNDERS, founders);
    }

    /** Returns the members that the cluster had when this one joined it by itself; none once this one votes. */
    public List<ClusterMember> joining() throws IOException {
        return members(JOINING);
    }

    public void setJoining(List<ClusterMember> members) throws IOException {
        setMembers(JOINING, members);
    }

    public Departure departure() throws IOException {
        return switch (line(DEPARTURE).split("\n", 2)[0].strip()) {
            case "" -> Departure.NONE;
            case DataLayout.LEAVING -> Departure.LEAVING;
            case DataLayout.LEFT -> Departure.LEFT;
            case DataLayout.GIVEN_UP -> Departure.GIVEN_UP;
            default -> Departure.OBSOLETE;
        };
    }

    /** Returns why the data is no longer that of a member. */
    public String departureReason() throws IOException {
        String[] lines = line(DEPARTURE).split("\n", 2);
        return switch (departure()) {
            case LEFT -> "the member has left its cluster";
            case GIVEN_UP -> lines.length > 1 ? lines[1] : "an operator has given up the data";
            default -> line(DEPARTURE);
        };
    }

    /**
     * Records {@link DataLayout#LEAVING}, or its outcome: {@link DataLayout#LEFT}, or the empty string if the member stays. It replaces nothing
     * else that the file says. A failure is only logged, since a member must be able to leave because its disk has failed.
     */
    public synchronized void recordLeaving(String state) {
        try {
            if (departure() == (state.equals(DataLayout.LEAVING) ? Departure.NONE : Departure.LEAVING)) {
                files.set(DEPARTURE, state.isEmpty() ? null : state + "\n");
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot write {}; delete the data directory before the member joins again: {}",
                    departurePath(),
                    e.toString());
        }
    }

    /** Asks the next start to set the data aside, for a reason or because the member has {@link DataLayout#LEFT}. */
    public synchronized void setObsolete(String reason) throws IOException {
        files.set(DEPARTURE, reason + "\n");
    }

    public synchronized void clearDeparture() throws IOException {
        files.set(DEPARTURE, null);
    }

    /** Returns what has shown that this member's log contradicts its cluster's, if anything has. */
    public Optional<String> otherHistory() throws IOException {
        return Optional.ofNullable(files.text(OTHER_HISTORY)).map(String::strip);
    }

    public void setOtherHistory(String evidence) throws IOException {
        files.set(OTHER_HISTORY, evidence + "\n");
    }

    public void clearOtherHistory() throws IOException {
        files.set(OTHER_HISTORY, null);
    }

    public void deleteForceRequest() throws IOException {
        files.disk().delete(files.directory().forceRequest());
        files.disk().syncDirectory(files.directory().root());
    }

    /** Returns the force that the member has accepted or begun, and that its next start completes. */
    public Optional<AcceptedForce> forced() throws IOException {
        // An older directory may have the file empty.
        return Optional.ofNullable(files.text(FORCED))
                .map(text -> parse(text, AcceptedForce.class).orElse(AcceptedForce.UNKNOWN));
    }

    public void acceptForce(long applied, WriteCounters writes) throws IOException {
        setForced(new AcceptedForce(applied, writes, 0, 0));
        deleteForceRequest();
    }

    public void setForced(AcceptedForce force) throws IOException {
        files.set(FORCED, GSON.toJson(force) + "\n");
    }

    public void clearForced() throws IOException {
        files.set(FORCED, null);
    }

    /** Returns the record of the last start, if that had {@code --force-new-cluster}. */
    public Optional<UsedForce> usedForce() throws IOException {
        String text = files.text(FORCE_USED);
        if (text == null) {
            return Optional.empty();
        }
        return Optional.of(parse(text, UsedForce.class)
                .orElseThrow(() -> new IOException(usedForcePath()
                        + " is damaged; remove --force-new-cluster, or delete that file to force this member")));
    }

    public void setUsedForce(@Nullable UsedForce used) throws IOException {
        files.set(FORCE_USED, used == null ? null : GSON.toJson(used) + "\n");
    }

    public Path usedForcePath() {
        return files.path(FORCE_USED);
    }

    /** Returns the forces and restores that this member's history has been through, oldest first. */
    public List<Fork> forks() throws IOException {
        return line(FORKS)
                .lines()
                .flatMap(line -> parse(line, Fork.class).stream())
                .toList();
    }

    /** Keeps the newest {@value #FORKS_MAX}. */
    public void setForks(List<Fork> forks) throws IOException {
        String text = forks.stream()
                .skip(Math.max(0, forks.size() - FORKS_MAX))
                .map(fork -> GSON.toJson(fork) + "\n")
                .collect(Collectors.joining());
        files.set(FORKS, forks.isEmpty() ? null : text);
    }

    /** For a directory that goes back to etcd, which would leave these files outdated. */
    void deleteHistory() throws IOException {
        for (String name : List.of(FOUNDERS, JOINING, FORCED, FORCE_USED, FORKS, LISTED_AS, OTHER_HISTORY)) {
            files.set(name, null);
        }
    }

    /** Without a damaged record, a member can prove less about its data, and so keeps it. */
    private static <T> Optional<T> parse(String json, Class<T> type) {
        try {
            return Optional.ofNullable(GSON.fromJson(json, type));
        } catch (RuntimeException damaged) {
            return Optional.empty();
        }
    }

    public Path departurePath() {
        return files.path(DEPARTURE);
    }

    private List<ClusterMember> members(String name) throws IOException {
        String text = line(name);
        try {
            return text.isEmpty() ? List.of() : MembershipJson.parseMembers(text);
        } catch (IOException damaged) {
            // The leader sends the same members in the log.
            return List.of();
        }
    }

    private void setMembers(String name, List<ClusterMember> members) throws IOException {
        files.set(name, members.isEmpty() ? null : MembershipJson.members(members) + "\n");
    }

    private String line(String name) throws IOException {
        return Objects.requireNonNullElse(files.text(name), "").strip();
    }
}
