package dev.quoin.itests.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The minor version of the real etcd, such as {@code 3.4}: the level that Quoin has to take beside it. */
public final class EtcdLevel {

    private static final Pattern VERSION = Pattern.compile("etcd Version: (\\d+\\.\\d+)\\.");

    /** A plain build has no etcd, and takes the level of the one in CI. */
    public static final String NAME = PlainBuild.isRunning() ? "3.4" : read();

    /** Tells it to Quoin. */
    public static final String FLAG = "--compatibility-level=" + NAME;

    private EtcdLevel() {}

    /** Whether the real etcd is of this minor version of 3 or a later one. */
    public static boolean from3(int minor) {
        return Integer.parseInt(NAME.substring(NAME.indexOf('.') + 1)) >= minor;
    }

    private static String read() {
        try {
            String said = Program.output(SystemEtcd.SERVER, "--version");
            Matcher version = VERSION.matcher(said);
            if (!version.find()) {
                throw new IOException(SystemEtcd.SERVER + " does not tell its version: " + said);
            }
            return version.group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
