package dev.quoin.common.datadir;

/**
 * The names in a data directory. {@code bundles/server/DATA-DIRECTORY.md} has the files' formats. All are compile-time constants, so a
 * module that uses only them need not embed this class.
 */
public final class DataLayout {
    /** The directory below {@code --data-dir} that holds all of a member's files. */
    public static final String MEMBER = "member";

    /** Where {@link #MEMBER} is moved when the member joins anew. */
    public static final String SET_ASIDE = MEMBER + ".set-aside";

    /** Where a tool builds the directory that is to become {@link #MEMBER}. */
    public static final String MEMBER_PART = MEMBER + ".part";

    /** The journal of a tool that puts a new {@link #MEMBER} and its WAL in place. The member finishes it at its start. */
    public static final String MEMBER_JOURNAL = MEMBER + ".journal";

    /** The journal of an install or uninstall of bundles. The launcher finishes it before it installs a bundle. */
    public static final String BUNDLES_JOURNAL = "quoin.journal";

    /** Follows a bundle's name in that of the empty file in {@link #SNAP} which makes the member wait for that provider. */
    public static final String REQUIRED_SUFFIX = ".required";

    /** Where a rebuild keeps the data that it replaces. The index of the fetched database follows, in decimal digits. */
    public static final String BEFORE_REBUILD = MEMBER + ".before-rebuild-";

    /** The file below {@code --data-dir} by which an operator has a member of {@code --members} continue alone. */
    public static final String FORCE_REQUEST = "force-new-cluster";

    /** The empty file below {@code --data-dir} with which a member that has a {@code --peer-ca-key-file} refuses plain text. */
    public static final String PEER_TLS_ONLY = "quoin.peer-tls-only";

    /** The directory of the log below {@link #MEMBER}, unless there is a {@code --wal-dir}. */
    public static final String WAL = "wal";

    /** The directory below {@link #MEMBER} that holds the snapshots, the backend and the files that follow. */
    public static final String SNAP = "snap";

    /** The bbolt file of etcd. */
    public static final String ETCD_DATABASE = "db";

    /** The directory of the backend, on any engine. */
    public static final String BACKEND = "backend";

    /** The file in {@link #BACKEND} that names the store in use. */
    public static final String BACKEND_MARKER = "active";

    /** The file in {@link #BACKEND} that keeps disk space for the next start. */
    public static final String BACKEND_RESERVE = "reserve";

    /** The end of a checkpoint's name, which begins with its index in 16 hexadecimal digits. */
    public static final String CHECKPOINT_SUFFIX = ".checkpoint";

    /** Matches the name of a checkpoint. */
    public static final String CHECKPOINT_PATTERN = "[0-9a-f]{16}\\" + CHECKPOINT_SUFFIX;

    /** Another member's database, which {@code etcdutl rebuild} has fetched. */
    public static final String FETCHED_DATABASE = "rebuild.db";

    /** What the member appends to the name of a {@link #FETCHED_DATABASE} that it cannot use. */
    public static final String REFUSED_SUFFIX = ".refused";

    /** Says that the member's log contradicts its cluster's. */
    public static final String OTHER_HISTORY = "other-history";

    /** The empty file by which an operator lets a member of {@code --members} bootstrap. It lasts no longer than {@link #NEW_ID}. */
    public static final String BOOTSTRAP_REQUEST = "bootstrap";

    public static final String KEPT_INDEX = "index";
    public static final String STATE = "state";
    public static final String PROVIDERS = "providers";
    public static final String JOINED = "joined";
    public static final String NEW_ID = "new-id";
    public static final String FOUNDERS = "founders";
    public static final String JOINING = "joining";
    public static final String DEPARTURE = "departure";
    public static final String FORCED = "forced";
    public static final String FORCE_USED = "force-used";
    public static final String FORKS = "forks";
    public static final String LISTED_AS = "listed-as";

    // Copies of two fields of the state file, which outlast damage to it.
    public static final String FENCED = "fenced";
    public static final String OWED = "owed";

    /** The content of {@link #DEPARTURE} before an embedded member asks for its removal. */
    public static final String LEAVING = "leaving";

    /** The content of {@link #DEPARTURE} after that removal. */
    public static final String LEFT = "left";

    /** What an operator writes to {@link #DEPARTURE}, so that the member sets its data aside at its next start. */
    public static final String GIVEN_UP = "given-up";

    private DataLayout() {}
}
