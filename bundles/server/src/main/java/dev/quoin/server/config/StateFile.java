package dev.quoin.server.config;

import static dev.quoin.common.datadir.DataLayout.FENCED;
import static dev.quoin.common.datadir.DataLayout.JOINED;
import static dev.quoin.common.datadir.DataLayout.OWED;
import static dev.quoin.common.datadir.DataLayout.STATE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.env.Disk;
import dev.quoin.api.raft.LogPosition;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code member/snap/state}: the {@link MemberState}, with a version and a checksum, replaced atomically. The format is in
 * {@code bundles/server/DATA-DIRECTORY.md}. A member has one instance; any thread that may block.
 *
 * <p>The marker files {@code fenced} and {@code owed} repeat two fields while their condition lasts, and are written first. So a member
 * whose state file is damaged neither serves corrupt data nor votes without lost entries.
 */
public final class StateFile {

    private static final Logger LOG = LoggerFactory.getLogger(StateFile.class);
    private static final int VERSION = 1;

    private static final Pattern HEAD = Pattern.compile("quoin-state (\\d{1,9})\n");
    private static final Pattern FIELDS = Pattern.compile("""
            quoin-state 1
            earlier-release-until (\\d+)
            rebuilt-to (\\d+)
            lost-entries (\\d+) (\\d+)
            fence ([^\\n]*)
            space-alarm (true|false)
            """);
    private static final Pattern OWED_LINE =
            Pattern.compile("acknowledged to index (\\d{1,18}) of term (\\d{1,18}), .*");

    private final Disk disk;
    private final TextFiles files;
    private final DataDirectory directory;

    public StateFile(DataDirectory directory, Disk disk) {
        this.directory = directory;
        this.disk = disk;
        files = new TextFiles(directory, disk);
    }

    /**
     * The state; changes nothing.
     *
     * @throws IOException also if a newer release has written the file
     */
    public synchronized MemberState read() throws IOException {
        String text = files.text(STATE);
        MemberState state = text == null ? new MemberState(0, 0, LogPosition.START, "", false) : decode(text);
        String fenced = files.text(FENCED);
        if (fenced != null && state.fence().isEmpty()) {
            MemberState marked = state.withFence(fenced);
            state = marked.fence().isEmpty() ? state.withFence("no reason was recorded") : marked;
        }
        String owed = files.text(OWED);
        Matcher lost = OWED_LINE.matcher(owed == null ? "" : owed.strip());
        if (lost.matches()) {
            return state.withLostEntries(new LogPosition(Long.parseLong(lost.group(2)), Long.parseLong(lost.group(1))));
        }
        if (owed != null && state.lostEntries().equals(LogPosition.START)) {
            throw new IOException(files.path(OWED) + " is damaged, so it is unknown which entries this member has lost;"
                    + " remove the member and add it again with an empty --data-dir");
        }
        return state;
    }

    /** Changes the state durably, and returns it. Writes only the files that change. */
    public synchronized MemberState update(UnaryOperator<MemberState> change) throws IOException {
        MemberState state = change.apply(read());
        LogPosition lost = state.lostEntries();
        files.set(FENCED, state.fence().isEmpty() ? null : state.fence() + "\n");
        files.set(
                OWED,
                lost.equals(LogPosition.START)
                        ? null
                        : "acknowledged to index " + lost.index() + " of term " + lost.term()
                                + ", but lost by a damaged log; the leader sends it again\n");
        files.set(STATE, encode(state));
        // Also if nothing changed: an earlier update may have failed between its rename and its sync.
        disk.syncDirectory(directory.snap());
        return state;
    }

    /** Records the version of the cluster that a new member joins, or null if it founds one. The store has it only after catching up. */
    public synchronized void setJoinedVersion(@Nullable String version) throws IOException {
        if (version != null || disk.exists(files.path(JOINED))) {
            files.set(JOINED, version == null ? null : version + "\n");
            disk.syncDirectory(directory.snap());
        }
    }

    public synchronized Optional<String> joinedVersion() throws IOException {
        return Optional.ofNullable(files.text(JOINED)).map(String::strip);
    }

    /** For a directory that goes back to etcd. A fence stays in its marker file, in case Quoin takes the data over again. */
    public synchronized void delete() throws IOException {
        for (String name : List.of(STATE, STATE + ".tmp", JOINED)) {
            files.set(name, null);
        }
        new MembershipFiles(directory, disk).deleteHistory();
    }

    private static String encode(MemberState state) {
        return withChecksum("quoin-state " + VERSION
                + "\nearlier-release-until " + state.earlierReleaseUntil()
                + "\nrebuilt-to " + state.rebuiltTo()
                + "\nlost-entries " + state.lostEntries().index() + " "
                + state.lostEntries().term()
                + "\nfence " + state.fence() + "\nspace-alarm " + state.spaceAlarm() + "\n");
    }

    private static String withChecksum(String fields) {
        CRC32C crc = new CRC32C();
        crc.update(fields.getBytes(UTF_8));
        return fields + "crc32c " + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
    }

    private MemberState decode(String text) throws IOException {
        Matcher head = HEAD.matcher(text);
        if (head.lookingAt() && Integer.parseInt(head.group(1)) > VERSION) {
            throw new IOException(
                    files.path(STATE) + " has version " + head.group(1) + ", and this release of Quoin reads"
                            + " version " + VERSION + "; nothing was changed. Use the newer release that wrote it");
        }
        Matcher fields = FIELDS.matcher(text);
        if (!fields.lookingAt() || !text.equals(withChecksum(fields.group()))) {
            // The marker files still hold the two conditions under which the member must not serve or vote.
            LOG.atWarn().addKeyValue("path", files.path(STATE)).log("the state file is damaged; using safe defaults");
            return new MemberState(0, Long.MAX_VALUE, LogPosition.START, "", false);
        }
        return new MemberState(
                Long.parseLong(fields.group(1)),
                Long.parseLong(fields.group(2)),
                new LogPosition(Long.parseLong(fields.group(4)), Long.parseLong(fields.group(3))),
                fields.group(5),
                Boolean.parseBoolean(fields.group(6)));
    }
}
