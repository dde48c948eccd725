package dev.quoin.launcher.update;

import dev.quoin.api.operations.AdminSocketAddress;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.common.file.FileChange;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.os.FailureText;
import dev.quoin.settings.update.FallbackJars;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Puts a member's jars in order after its process has ended while they were changing. It runs before any bundle is installed. */
public final class InterruptedChanges {
    private InterruptedChanges() {}

    /** Finishes an install or uninstall that was committed, and then undoes an unfinished deployment, of which that may be a step. */
    public static void settle(Path dataDirectory, Consumer<String> warnings) throws Refusal {
        Path journal = dataDirectory.resolve(DataLayout.BUNDLES_JOURNAL);
        FallbackJars fallback = new FallbackJars(dataDirectory);
        if ((Files.exists(journal) || Files.exists(fallback.file())) && hasRunningMember(dataDirectory)) {
            throw new Refusal(
                    Refusal.Form.FATAL,
                    "another process runs a member on " + dataDirectory
                            + " and is changing its bundles; stop that one first, or use another --data-dir");
        }
        try {
            if (FileChange.finish(journal)) {
                warnings.accept("the process ended during an install or uninstall, which is now finished");
            }
        } catch (IOException e) {
            throw new Refusal(
                    Refusal.Form.FATAL,
                    "cannot finish an interrupted install or uninstall: " + FailureText.of(e)
                            + "; correct that, or delete " + journal + " to start with the present bundles");
        }
        try {
            if (fallback.restore()) {
                warnings.accept("the process ended during a deployment, so the member starts with its earlier bundles");
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new Refusal(
                    Refusal.Form.FATAL,
                    "cannot restore the bundles from before an unfinished deployment: " + FailureText.of(e)
                            + "; correct that, or delete " + fallback.file() + " to start with the present bundles");
        }
    }

    /** The directory's locks are taken only later. The bundle that changes the jars also listens on the admin socket. */
    private static boolean hasRunningMember(Path dataDirectory) {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            // A blocking connect would wait for a process that is suspended.
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(dataDirectory.resolve(AdminSocketAddress.NAME)));
            return true;
        } catch (IOException noEvidence) {
            return false;
        }
    }
}
