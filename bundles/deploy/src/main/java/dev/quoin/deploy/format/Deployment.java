package dev.quoin.deploy.format;

import java.util.List;

/**
 * The document that an operator signs.
 *
 * @param cluster the name of the cluster for which it is meant
 * @param serial a number that grows with each deployment of that cluster; 0 only in {@link #NONE}
 * @param previous what the cluster ran before, and returns to if the rollout fails
 * @param previousEngine the engine that all members used before, or the empty string if they differed
 * @param members the IDs of the members that checked it; the rollout waits for these when they stop answering
 */
public record Deployment(
        int format,
        Purpose purpose,
        String cluster,
        long serial,
        Content content,
        Content previous,
        String previousEngine,
        List<String> members) {
    public static final int FORMAT = 1;
    public static final String KEY = "_quoin/deploy/deployment";
    public static final Deployment NONE =
            new Deployment(FORMAT, Purpose.APPLY, "", 0, Content.EMPTY, Content.EMPTY, "", List.of());

    /** Tells what the signature permits. */
    public enum Purpose {
        /** Members may store the jars and check them, but never run them. */
        CHECK,
        APPLY,
        /** As {@link #APPLY}, and the document may replace one whose rollout has not ended. */
        ROLLBACK
    }

    /** Returns what the members must run, given how the rollout stands. */
    public Content goal(Outcome outcome) {
        return outcome == Outcome.FAILED ? previous : content;
    }

    public Deployment forCheck() {
        return new Deployment(format, Purpose.CHECK, cluster, serial, content, previous, previousEngine, members);
    }
}
