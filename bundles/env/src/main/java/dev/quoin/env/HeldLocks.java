package dev.quoin.env;

import dev.quoin.api.jvm.MemberJvm;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Keeps this process's file locks alive. POSIX drops a process's lock when any of its descriptors of the file is closed, so
 * a channel of a file that is locked elsewhere in this JVM stays open until that lock is released.
 *
 * <p>Locks are recorded in {@link MemberJvm#properties}, which the class loaders of all frameworks in the JVM share.
 */
final class HeldLocks {
    private static final String CLAIM = "dev.quoin.locked:";

    /** Beyond this many, the oldest is closed regardless: running out of descriptors would be worse. */
    private static final int DEFERRED_MAX = 1_000;

    private static final List<Deferred> DEFERRED = new ArrayList<>();

    private record Deferred(String claim, FileChannel channel) {}

    private HeldLocks() {}

    /** Names the file itself, whatever it is renamed to. */
    static String claimOf(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return CLAIM + (key == null ? file.toRealPath() : key);
    }

    static void locked(String claim) {
        MemberJvm.properties().setProperty(claim, "");
    }

    /** Closes the channel that holds a lock, and then those that waited for it. */
    static void closeHolder(String claim, FileChannel channel) throws IOException {
        try {
            // While the file is open its key cannot be given to another one.
            MemberJvm.properties().remove(claim);
            channel.close();
        } finally {
            closeDue();
        }
    }

    /** Closes any other channel, now or once its file is unlocked. */
    static void close(String claim, FileChannel channel) throws IOException {
        if (MemberJvm.properties().getProperty(claim) == null) {
            channel.close();
        } else {
            synchronized (DEFERRED) {
                DEFERRED.add(new Deferred(claim, channel));
            }
        }
        closeDue();
    }

    private static void closeDue() throws IOException {
        synchronized (DEFERRED) {
            for (Iterator<Deferred> all = DEFERRED.iterator(); all.hasNext(); ) {
                Deferred next = all.next();
                if (DEFERRED.size() > DEFERRED_MAX || MemberJvm.properties().getProperty(next.claim()) == null) {
                    all.remove();
                    next.channel().close();
                }
            }
        }
    }
}
