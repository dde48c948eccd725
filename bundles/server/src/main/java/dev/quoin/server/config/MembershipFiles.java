package dev.quoin.server.config;

import static dev.quoin.gocompat.datadir.DataLayout.DEPARTURE;
import static dev.quoin.gocompat.datadir.DataLayout.FORCED;
import static dev.quoin.gocompat.datadir.DataLayout.FOUNDERS;
import static dev.quoin.gocompat.datadir.DataLayout.JOINING;
import static dev.quoin.gocompat.datadir.DataLayout.NEW_ID;

import dev.quoin.api.env.Disk;
import dev.quoin.gocompat.datadir.DataLayout;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.MembershipJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * The files in which a member keeps its way into its cluster and out of it. The manual's {@code formats/data-directory.md} has their
 * formats. Any thread that may block.
 */
public final class MembershipFiles {
    private final TextFiles files;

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
        files.set(NEW_ID, MemberIds.hex(id) + " " + name + "\n");
    }

    /** Call it before the member sends a message, so that the ID is lost together with the log. */
    public void deleteNewId() throws IOException {
        files.set(NEW_ID, null);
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

    /** Returns {@link DataLayout#LEAVING}, {@link DataLayout#LEFT}, why the data is no longer that of a member, or the empty string. */
    public String departure() throws IOException {
        return line(DEPARTURE);
    }

    public void setDeparture(String departure) throws IOException {
        files.set(DEPARTURE, departure.isEmpty() ? null : departure + "\n");
    }

    /** Returns whether the member has accepted a {@link DataDirectory#forceRequest}, which its next start carries out. */
    public boolean isForced() throws IOException {
        return files.text(FORCED) != null;
    }

    public void setForced(boolean forced) throws IOException {
        files.set(FORCED, forced ? "" : null);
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
