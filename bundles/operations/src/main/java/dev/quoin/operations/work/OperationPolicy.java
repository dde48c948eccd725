package dev.quoin.operations.work;

import java.time.Duration;

/**
 * The deadline and the trial of one operation.
 *
 * @param stepTimeout for how long a plugin's code may keep the operation from making progress
 * @param deployed whether it is a step of a deployment, which makes one trial after all its steps
 */
public record OperationPolicy(Duration stepTimeout, boolean deployed) {
    public static final OperationPolicy LOCAL = new OperationPolicy(Duration.ofSeconds(30), false);
}
