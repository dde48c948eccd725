package dev.quoin.deploy.format;

import java.util.List;

/**
 * How each member tries a deployment.
 *
 * @param millis for how long it watches the new code serve
 * @param stepMillis for how long a plugin may hang, or a member be silent in its turn
 */
public record TrialSettings(long millis, long stepMillis, List<Sample> samples) {
    public static final TrialSettings DEFAULT = new TrialSettings(10_000, 30_000, List.of());

    private static final long MILLIS_MAX = 3_600_000;
    private static final long STEP_MILLIS_MIN = 1_000;
    private static final int SAMPLES_MAX = 100;
    private static final int CHARS_MAX = 32 << 10;

    /** Checks the limits. */
    public void validate() throws DeployException {
        if (millis < 0 || millis > MILLIS_MAX) {
            throw new DeployException("the trial must last from 0s to 1h");
        } else if (stepMillis < STEP_MILLIS_MIN || stepMillis > MILLIS_MAX) {
            throw new DeployException("step-timeout must be from 1s to 1h");
        } else if (samples.size() > SAMPLES_MAX || Json.write(this).length() > CHARS_MAX) {
            throw new DeployException(
                    "a deployment is limited to " + SAMPLES_MAX + " samples of " + (CHARS_MAX >> 10) + " KiB in all");
        }
    }
}
