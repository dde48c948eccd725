package dev.quoin.simulation;

/** What goes wrong in a simulation. Each is counted where it takes effect, and not where it is asked for. */
enum Fault {
    MESSAGE_LOST,
    /** It takes longer than any does while the network is well. */
    MESSAGE_DELAYED,
    /** A message travels between machines that are far apart for the whole simulation. */
    LASTING_DELAY,
    /** Entries or a snapshot waited for a slow link. */
    LINK_SLOW,
    /** Unapplied entries took more than half of a member's share for them. */
    LOG_SHARE_USED,
    /** A member had more uncommitted entries than its share, and dropped their data from the heap. */
    ENTRIES_LEFT_TO_WAL,
    MESSAGE_DUPLICATED,
    /** It arrives after one that was sent later the same way. */
    MESSAGE_OVERTAKEN,
    /** Two parts of the machines do not see each other, and a message found no way. */
    SPLIT,
    /** One part does not hear the other, which hears it. */
    SPLIT_ONE_WAY,
    /** Two parts see each other only over one machine. */
    BRIDGE,
    ISOLATION,
    /** A leader is alone as soon as it is elected, one after the other. */
    LEADER_CUT_OFF,
    /** A snapshot arrives whose sender has given it up, or had an answer to a first copy. */
    SNAPSHOT_LATE,

    /** A crash took what was not synced. */
    UNSYNCED_LOST,
    /** Of one file a crash took some of it. */
    FILE_TORN,
    /** A crash took changes of one file and left changes of another. */
    FILES_OUT_OF_ORDER,
    /** Power went before an operation of the disk. */
    POWER_LOST,
    /** A bit is wrong, and a member refused its directory for that. */
    DAMAGE_REFUSED,
    /** A bit is wrong, and the member got over it. */
    DAMAGE_SURVIVED,
    /** A log says that more was committed than it holds. */
    COMMIT_BEYOND_LAST_ENTRY,
    /** A member knows that its log lost entries. */
    ENTRIES_OWED,

    DISK_FAILED,
    SYNC_FAILED,
    DISK_FULL,
    DISK_NEARLY_FULL,
    /** Of a disk that is nearly full, or of a quota. */
    SPACE_ALARM,
    DISK_SLOW,
    APPLY_SLOW,
    /** The engine lost its last transactions, the log is intact. */
    STORE_BEHIND,
    /** The engine lost everything, the log is intact, and the member got over it. */
    STORE_LOST,

    /** A clock is wrong by a millisecond because of its rate. */
    CLOCK_DRIFTED,
    WALL_CLOCK_JUMPED,
    CLOCK_JUMPED,
    /** A process that was stopped had something to do. */
    PAUSED,
    /** A leader that had asked for a read whether it leads was stopped until another led. */
    PAUSED_ACROSS_READ,
    /** A leader was stopped when a lease was to end, until another led. */
    PAUSED_ACROSS_LEASE_END,

    VOTER_RESTARTED,
    /** A member went down with a configuration change that it did not know to be committed. */
    RESTARTED_BEFORE_CONF_CHANGE_COMMITTED,
    /** A member went down with a configuration change that it had yet to apply. */
    RESTARTED_BEFORE_CONF_CHANGE_APPLIED,
    RESTARTED_AFTER_CONF_CHANGE_APPLIED,
    /** A snapshot arrived, and its sender's log had a configuration change that came after it. */
    CONF_CHANGED_DURING_SNAPSHOT,
    MEMBER_ADDED,
    /** On a machine that was one before. */
    MEMBER_ADDED_AGAIN,
    MEMBER_REMOVED,
    LEARNER_PROMOTED,
    /** A member started whose log holds a promotion that it applies again. */
    PROMOTION_REPLAYED,

    LEADER_MOVED,
    STOPPED_IN_GOOD_ORDER,
    /** A member ended, and another one opened its directory in the same process, as when a bundle is updated. */
    UPDATED_IN_PLACE,
    COMPACTED,
    /** A watcher was canceled as compacted while its request for progress was open. */
    COMPACTED_BEFORE_PROGRESS,
    /** A compaction was applied while a watcher that had been up to date still lacked a deletion that it covers. */
    COMPACTED_BEFORE_DELIVERY,
    /** A response was read in pieces. */
    RESPONSE_IN_PIECES,
    /** A watcher got a revision in compressed pieces. */
    EVENTS_IN_PIECES,
    /** A write got an error that says that it was not applied. */
    WRITE_REFUSED,
    /** A lease's checkpoint was cleared for a renewal. */
    CHECKPOINTED_LEASE_RENEWED,
    /** A member started beside one of another level. */
    LEVELS_MIXED,
    LEVEL_RAISED,
    V2_KEY_EXPIRED
}
