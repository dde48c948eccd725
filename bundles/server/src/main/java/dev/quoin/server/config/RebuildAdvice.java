package dev.quoin.server.config;

import dev.quoin.os.ShellWords;
import java.util.List;

/** Words the advice to run {@code etcdutl rebuild}. The command ends the text, so that it can be copied. */
public final class RebuildAdvice {
    private RebuildAdvice() {}

    /** Returns the advice of a member that cannot start, and so does not know the other members. */
    public static String of(DataDirectory directory) {
        return of(directory, List.of());
    }

    /** Returns the advice with the other members' client URLs, or with a placeholder if there are none. */
    public static String of(DataDirectory directory, List<String> endpoints) {
        boolean separateWal =
                !directory.wal().equals(DataDirectory.of(directory.root(), "").wal());
        return "run this command, with "
                + (endpoints.isEmpty() ? "a healthy member's client URL in place of URL, and " : "")
                + "your options for TLS and login if the cluster needs them: etcdutl rebuild --data-dir="
                + ShellWords.quote(directory.root().toAbsolutePath().toString())
                + (separateWal
                        ? " --wal-dir="
                                + ShellWords.quote(
                                        directory.wal().toAbsolutePath().toString())
                        : "")
                + " --endpoints=" + (endpoints.isEmpty() ? "URL" : ShellWords.quote(String.join(",", endpoints)));
    }
}
