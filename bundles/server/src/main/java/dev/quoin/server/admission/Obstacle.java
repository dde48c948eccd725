package dev.quoin.server.admission;

import java.text.MessageFormat;

/** What a member can wait for, with the text for its operator. */
enum Obstacle {
    NAME_IN_USE("{0} has this member's name, and is running"),
    LISTED_MEMBER_SILENT("a cluster is bootstrapped only when all listed members report that they have no data; {0}"),
    DATA_SET_ASIDE("no listed member has data, but {0} or {1} has. To go on with that data, stop this member, put that"
            + " directory in the place of the directory member, and delete snap/departure in it. To begin an empty"
            + " cluster, move it away"),
    CALLED(
            "its --members lacks members that have data and list it: {0}. So it has probably lost its disk, and begins no"
                    + " second cluster. Restart it with their --members. If their cluster has lost its quorum, also run"
                    + " 'touch {1}' on {2}, which has the newest data. To begin an empty cluster, stop them, and restart this member"),
    NO_BOOTSTRAP("no listed member has data, and with --initial-cluster-state=existing they bootstrap no cluster by"
            + " themselves. If the cluster has had data, stop the members, and bring back their disks or restore a backup."
            + " For a new, empty cluster, run 'quoin bootstrap --data-dir {0}' on {1}"),
    NO_CONSENT("a new cluster lacks the consent of {0}; check that all have the same --members, and reach each other"),
    TWO_HISTORIES("the listed members belong to different clusters: {0}. Their pages /readyz say how to choose one"),
    NO_QUORUM_LISTED("this member's --members does not name a quorum of the cluster of {0}, so that may be another"
            + " environment's; its voters are {1}"),
    NOBODY_ADMITS("no voting member with --members admits others; see their pages /readyz"),
    LOST_QUORUM(
            "the cluster has no leader, and {0}. If a majority of the voters is gone for good, run 'touch {1}' on {2},"
                    + " which has the newest data of the running members ({3}); writes that it has not received are lost."
                    + " Force only one member: if another one names a different member, first let the two reach each other"),
    ELECTION(
            "its cluster has no leader yet, although a majority of the voters are running; see the pages /readyz of {0}"),
    NOT_ASKED("it is asking the listed members that its cluster lacks"),
    NOT_CAUGHT_UP("it has not caught up with a leader"),
    NOT_REACHED("no other member connects to {0}"),
    UNUSABLE_URL("the other members could not use {0}; correct --initial-advertise-peer-urls"),
    URL_IN_USE("{0} still has this member's peer URL; start it elsewhere, or remove it"),
    VOTERS_ABSENT(VoteRules.UNPROMOTED + " until it gets a connection from {0}. Start that member, and check"
            + " that it can reach this member's --initial-advertise-peer-urls; if it is gone for good, remove it, or take"
            + " it out of --members"),
    UNREACHABLE("{0} cannot reach this member at {1}"),
    UNKNOWN_ID("its ID is no member's"),
    NOT_TRUSTED(
            "the cluster has authentication, and gives its data only to a member that a majority of the voters list, or"
                    + " that has a peer certificate. Restart the voters with a --members that has {0}, or turn on TLS with client"
                    + " certificates between the members"),
    NO_MAJORITY("a majority of the voters must run with a --members that lists this member's name and URL"),
    NOT_REPLACED(
            "{0} has this member's name or peer URL. It is replaced when it has been silent for 30 s, a majority of"
                    + " the voters list this member, and the others are a quorum"),
    JOINING_FIRST("{0} is joining first"),
    NO_LEARNERS("a cluster of version 3.3 has no learners; raise --compatibility-level"),
    TOO_MANY_LEARNERS("too many learner members in cluster; {0} must first be promoted or removed. With --members, more"
            + " can join while all members are up and run Quoin 1.5.0 or later");

    private final String pattern;

    Obstacle(String text) {
        pattern = text.replace("'", "''");
    }

    Step.Wait with(String... details) {
        return new Step.Wait(this, MessageFormat.format(pattern, (Object[]) details));
    }
}
