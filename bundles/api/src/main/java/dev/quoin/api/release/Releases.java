package dev.quoin.api.release;

/** The etcd release that the server and the tools announce at each compatibility level. */
public final class Releases {
    public static final String V3_3 = "3.3.15";
    public static final String V3_4 = "3.4.23";
    public static final String V3_5 = "3.5.33";
    public static final String V3_6 = "3.6.14";
    public static final String V3_7 = "3.7.1";

    private Releases() {}
}
