package dev.quoin.api.raft;

/** The kinds of payload that an {@link Entry} can hold. */
public enum EntryType {
    /** A request for the state machine; empty data is the entry that a new leader appends (paper §8). */
    NORMAL(0),
    /** A single membership change, encoded as {@code raftpb.ConfChange}. */
    CONF_CHANGE(1),
    /** Membership changes encoded as {@code raftpb.ConfChangeV2}. An empty payload exits a joint configuration. */
    CONF_CHANGE_V2(2);

    private static final EntryType[] BY_NUMBER = values();

    private final int number;

    EntryType(int number) {
        this.number = number;
    }

    /** Returns the number of this constant in {@code raftpb}. */
    public int number() {
        return number;
    }

    /**
     * Returns the type with the given wire number.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static EntryType ofNumber(int number) {
        if (number < 0 || number >= BY_NUMBER.length) {
            throw new IllegalArgumentException("unknown entry type " + number);
        }
        return BY_NUMBER[number];
    }
}
