package dev.quoin.itests.operations.torture;

/**
 * One step of a schedule.
 *
 * @param member its index, or {@link #LEADER}
 * @param bundle the symbolic name, for an update or a stop
 * @param choice decides what is left open: the class cache of a new process, or the next engine
 */
record Fault(Kind kind, int member, String bundle, boolean choice) {
    static final int LEADER = -1;

    enum Kind {
        /** SIGKILL for all members; the chosen one comes back alone first. */
        KILL_ALL,
        KILL,
        /** SIGTERM. */
        RESTART,
        UPDATE,
        /** And start it again. */
        STOP,
        SWITCH_ENGINE
    }

    boolean endsProcess() {
        return kind == Kind.KILL_ALL || kind == Kind.KILL || kind == Kind.RESTART;
    }

    String describe(Node node) {
        String who = node + (member == LEADER ? " (the leader)" : "");
        String cache = ", restart " + (choice ? "with" : "without") + " the class cache";
        return switch (kind) {
            case KILL_ALL -> "kill -9 all members" + cache + ", " + who + " alone at first";
            case KILL -> "kill -9 " + who + cache;
            case RESTART -> "SIGTERM " + who + cache;
            case UPDATE -> "update " + bundle + " on " + who;
            case STOP -> "stop and start " + bundle + " on " + who;
            case SWITCH_ENGINE -> "switch the engine of " + who;
        };
    }
}
