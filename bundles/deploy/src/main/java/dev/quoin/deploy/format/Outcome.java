package dev.quoin.deploy.format;

/** How a rollout stands. A member's outcome only ever moves to a later constant, so members that exchange theirs agree. */
public enum Outcome {
    ROLLING,
    FAILED,
    /** This prevails over a failure that the other members learn of only after they have completed the rollout. */
    COMPLETE
}
