package dev.quoin.deploy.format;

import dev.quoin.common.datadir.EngineNames;
import java.util.List;
import java.util.Objects;

/**
 * The document that an operator signs.
 *
 * <p>The rollback of a completed deployment is itself a deployment, and returns to the last one that differed. It is
 * refused if it would remove the storage engine that a member uses and has no engine to return to. That is so if the
 * members used different engines before, or if one was switched locally.
 *
 * @param cluster the name of the cluster for which it is meant
 * @param serial a number that grows with each deployment of that cluster; 0 only in {@link #NONE}
 * @param previous what the cluster ran before, and returns to if the rollout fails
 * @param previousEngine the engine that all members used before, or the empty string if they differed
 * @param members the IDs of the members that checked it; the rollout waits for these when they stop answering
 * @param earlier the last content that differed from {@code previous}, if there was one
 */
public record Deployment(
        int format,
        Purpose purpose,
        String cluster,
        long serial,
        Content content,
        Content previous,
        String previousEngine,
        List<String> members,
        TrialSettings trial,
        List<Content> earlier) {
    public static final int FORMAT = 1;
    public static final String KEY = "_quoin/deploy/deployment";
    public static final Deployment NONE =
            new Deployment(FORMAT, Purpose.APPLY, "", 0, Content.EMPTY, Content.EMPTY, "", List.of());

    /** Supplies the fields that a stored document may lack; see {@code FORMAT.md}. */
    public Deployment {
        trial = Objects.requireNonNullElse(trial, TrialSettings.DEFAULT);
        earlier = Objects.requireNonNullElse(earlier, List.of());
    }

    /** Creates a document with the default trial, and without an earlier content. */
    public Deployment(
            int format,
            Purpose purpose,
            String cluster,
            long serial,
            Content content,
            Content previous,
            String previousEngine,
            List<String> members) {
        this(
                format,
                purpose,
                cluster,
                serial,
                content,
                previous,
                previousEngine,
                members,
                TrialSettings.DEFAULT,
                List.of());
    }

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
        return new Deployment(
                format, Purpose.CHECK, cluster, serial, content, previous, previousEngine, members, trial, earlier);
    }

    public Deployment withMembers(List<String> ids) {
        return new Deployment(format, purpose, cluster, serial, content, previous, previousEngine, ids, trial, earlier);
    }

    /** Returns whether the members are going back to code that has served before. */
    public boolean isReturn(Outcome outcome) {
        return outcome == Outcome.FAILED || purpose == Purpose.ROLLBACK;
    }

    /** Returns {@code previous}, with the engine that a rollback must restore. */
    public Content before() {
        // A content without an engine lets each member keep its own, which would be the new one.
        boolean switched = previous.engine().isEmpty()
                && !content.engine().isEmpty()
                && !EngineNames.same(content.engine(), previousEngine);
        return switched ? previous.withEngine(previousEngine) : previous;
    }

    /** Returns the last content that differed from the {@link #goal}, if there was one. */
    public List<Content> lastDifferent(Outcome outcome) {
        return outcome == Outcome.FAILED || before().equals(content) ? earlier : List.of(before());
    }
}
