package dev.quoin.server.membership;

import org.jspecify.annotations.Nullable;

/** Whether a member ID was removed from its cluster, and by whom. The names are sent between members. */
public enum Removal {
    NONE(""),
    /** A client has asked for the removal, or its reason is unknown. The member stays out. */
    REQUESTED(""),
    /** The cluster has removed the member to make way for another. It may join again under a new ID. */
    REPLACED("replaced");

    private final String note;

    Removal(String note) {
        this.note = note;
    }

    /** Returns the context of the configuration change, which is also the value of its key in the v2 tree. etcd ignores both. */
    public String note() {
        return note;
    }

    public static Removal ofNote(@Nullable String note) {
        return REPLACED.note.equals(note) ? REPLACED : REQUESTED;
    }
}
