package dev.quoin.api.release;

/**
 * The etcd release that the server and the tools announce at each compatibility level. The tests run beside the same releases: after a
 * change here, {@code itests/compat/record} builds them and records their answers.
 */
public final class Releases {
    /** The version announced at compatibility level 3.3. */
    public static final String V3_3 = "3.3.15";
    /** The version announced at compatibility level 3.4. */
    public static final String V3_4 = "3.4.23";
    /** The version announced at compatibility level 3.5. */
    public static final String V3_5 = "3.5.37";
    /** The version announced at compatibility level 3.6. */
    public static final String V3_6 = "3.6.18";
    /** The version announced at compatibility level 3.7. */
    public static final String V3_7 = "3.7.5";

    private Releases() {}
}
