package dev.quoin.api.raft;

/** Selects whether a {@link ConfChange} uses a joint configuration (paper §6, thesis §4.3). */
public enum ConfChangeTransition {
    /** Applies a single change directly, and handles several changes like {@link #JOINT_IMPLICIT}. */
    AUTO(0),
    /** Enters a joint configuration, which the leader exits automatically. */
    JOINT_IMPLICIT(1),
    /** Enters a joint configuration, which lasts until the application proposes {@link ConfChange#leaveJoint()}. */
    JOINT_EXPLICIT(2);

    private static final ConfChangeTransition[] BY_NUMBER = values();

    private final int number;

    ConfChangeTransition(int number) {
        this.number = number;
    }

    /** Returns the number of this constant in {@code raftpb}. */
    public int number() {
        return number;
    }

    /**
     * Returns the transition with the given wire number.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static ConfChangeTransition ofNumber(int number) {
        if (number < 0 || number >= BY_NUMBER.length) {
            throw new IllegalArgumentException("unknown configuration change transition " + number);
        }
        return BY_NUMBER[number];
    }
}
