package dev.quoin.server.providers;

import dev.quoin.api.operations.AdminSocketAddress;
import dev.quoin.common.datadir.DataLayout;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a file in one of the member's directories is for. Only the names that a member writes are listed, so a name that is missing here
 * causes a warning, and never a false statement about all files.
 */
public enum FileRole {
    /** A WAL segment, a snapshot, a checkpoint or a received database. */
    DATA,
    /** Another file that the member reads through the {@code Disk}. */
    SMALL,
    /** A store that has come from the leader, and is not yet installed. */
    RECEIVED,
    /** It is being written through the {@code Disk}, and may get its final name. A start or a rewrite deletes what a crash has left. */
    UNFINISHED,
    STORE,
    /** It has nothing of the store's content, and is not written through the {@code Disk}. */
    NO_DATA,
    UNKNOWN;

    /** The text files in {@code member/snap} that the member writes through the {@code Disk}. */
    public static final List<String> TEXT_FILES = List.of(
            DataLayout.STATE,
            DataLayout.FENCED,
            DataLayout.OWED,
            DataLayout.JOINED,
            DataLayout.NEW_ID,
            DataLayout.FOUNDERS,
            DataLayout.JOINING,
            DataLayout.DEPARTURE,
            DataLayout.FORCED,
            DataLayout.FORCE_USED,
            DataLayout.FORKS,
            DataLayout.OTHER_HISTORY);

    /** The member's directories. */
    enum Place {
        WAL,
        BACKEND,
        SNAP,
        MEMBER,
        ROOT
    }

    private record Rule(Place place, FileRole role, Pattern name) {
        Rule(Place place, FileRole role, String... patterns) {
            this(place, role, Pattern.compile(String.join("|", patterns)));
        }
    }

    private static final String INDEX = "[0-9a-f]{16}";
    private static final String SNAPSHOT = INDEX + "-" + INDEX + "\\.snap";
    private static final String STORE_NAME = ".+-[0-9]+";
    private static final String TMP = "\\.tmp";
    private static final String REPLACED = oneOf(Stream.concat(TEXT_FILES.stream(), Stream.of(DataLayout.KEPT_INDEX)));

    private static final List<Rule> RULES = List.of(
            new Rule(Place.WAL, DATA, INDEX + "-" + INDEX + "\\.wal"),
            new Rule(Place.WAL, UNFINISHED, "[01]" + TMP),
            new Rule(Place.SNAP, DATA, SNAPSHOT, DataLayout.CHECKPOINT_PATTERN, INDEX + "\\.snap\\.db"),
            new Rule(Place.SNAP, SMALL, REPLACED, oneOf(DataLayout.ETCD_DATABASE, DataLayout.FETCHED_DATABASE)),
            new Rule(Place.SNAP, RECEIVED, INDEX + "\\.snap\\.store"),
            new Rule(
                    Place.SNAP,
                    UNFINISHED,
                    "tmp[0-9]+(\\.snap\\.store|\\.tree)?",
                    SNAPSHOT + TMP,
                    DataLayout.CHECKPOINT_PATTERN + TMP,
                    REPLACED + TMP),
            new Rule(
                    Place.SNAP,
                    NO_DATA,
                    oneOf(DataLayout.PROVIDERS, DataLayout.LISTED_AS) + "(" + TMP + ")?",
                    ".+" + Pattern.quote(DataLayout.REQUIRED_SUFFIX)),
            new Rule(Place.BACKEND, NO_DATA, "examination\\.[0-9a-f]{16}"),
            new Rule(
                    Place.BACKEND,
                    SMALL,
                    DataLayout.BACKEND_MARKER,
                    DataLayout.BACKEND_RESERVE,
                    STORE_NAME + "\\.synced"),
            new Rule(Place.BACKEND, UNFINISHED, DataLayout.BACKEND_MARKER + TMP, STORE_NAME + "\\.tee"),
            new Rule(Place.BACKEND, STORE, STORE_NAME),
            new Rule(
                    Place.ROOT,
                    NO_DATA,
                    oneOf("fixtures", "quoin.bundles", "quoin.updates", "quoin.deploy", DataLayout.FORCE_REQUEST),
                    oneOf("quoin.fallback", DataLayout.BUNDLES_JOURNAL, DataLayout.MEMBER_JOURNAL) + "(\\.part)?",
                    oneOf(AdminSocketAddress.NAME),
                    "\\.quoin-sock-.+",
                    "quoin-cache-.+"));

    /** Returns the role of a name in a directory that serves as all of these places. */
    static FileRole of(List<Place> places, String name) {
        return RULES.stream()
                .filter(rule -> places.contains(rule.place())
                        && rule.name().matcher(name).matches())
                .map(Rule::role)
                .findFirst()
                .orElse(UNKNOWN);
    }

    private static String oneOf(String... names) {
        return oneOf(Stream.of(names));
    }

    private static String oneOf(Stream<String> names) {
        return names.map(Pattern::quote).collect(Collectors.joining("|", "(", ")"));
    }
}
