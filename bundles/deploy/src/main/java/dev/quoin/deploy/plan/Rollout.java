package dev.quoin.deploy.plan;

import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Outcome;

/**
 * The value of {@link #KEY}, on which members take turns by compare-and-swap. It is not signed, so a member takes the outcome
 * from its peers. Only after a restore, when no member knows the outcome, is it read from here.
 *
 * @param digest the hash of the document
 * @param turn the ID of the member that is changing, or the empty string
 */
public record Rollout(String digest, Outcome outcome, String turn) {
    public static final String KEY = "_quoin/deploy/rollout";
    public static final Rollout NONE = new Rollout("", Outcome.ROLLING, "");

    /** Returns {@link #NONE} for a value that is missing or invalid. */
    public static Rollout parse(String text) {
        try {
            return Json.read(text, Rollout.class);
        } catch (DeployException invalid) {
            return NONE;
        }
    }
}
