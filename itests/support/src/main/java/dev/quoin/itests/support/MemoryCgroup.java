package dev.quoin.itests.support;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** A Linux cgroup, of version 1 or 2, that limits memory as a container does. It needs root, or a delegated cgroup. */
public final class MemoryCgroup implements Closeable {
    private static final Path MOUNT = Path.of("/sys/fs/cgroup");

    private final Path directory;

    private MemoryCgroup(Path directory) {
        this.directory = directory;
    }

    /** Creates a cgroup without swap. */
    public static MemoryCgroup of(long bytes) throws IOException {
        boolean unified = Files.exists(MOUNT.resolve("cgroup.controllers"));
        MemoryCgroup group =
                new MemoryCgroup(Files.createDirectory(parent(unified).resolve("quoin-test-" + UUID.randomUUID())));
        Files.writeString(
                group.directory.resolve(unified ? "memory.max" : "memory.limit_in_bytes"), Long.toString(bytes));
        Path swap = group.directory.resolve(unified ? "memory.swap.max" : "memory.swappiness");
        if (Files.exists(swap)) {
            Files.writeString(swap, "0");
        }
        return group;
    }

    /** In version 2, a cgroup with processes can have no limited children unless it is the root, so the new one goes beside ours. */
    private static Path parent(boolean unified) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
            String[] fields = line.split(":", 3);
            String own = fields[2].substring(1);
            if (unified && fields[1].isEmpty()) {
                Path parent = own.isEmpty() ? MOUNT : MOUNT.resolve(own).resolve("..");
                Files.writeString(parent.resolve("cgroup.subtree_control"), "+memory");
                return parent;
            } else if (!unified && List.of(fields[1].split(",", -1)).contains("memory")) {
                // A container has only its own cgroup mounted.
                Path nested = MOUNT.resolve("memory").resolve(own);
                return Files.isDirectory(nested) ? nested : MOUNT.resolve("memory");
            }
        }
        throw new IOException("this process is in no memory cgroup; run the test as root on Linux");
    }

    /** Makes a member of Quoin start in this cgroup from now on, with the sizes that it chooses there. */
    public Server confine(Server member) {
        String enter = "echo $$ >\"$0\" && exec \"$@\"";
        String processes = directory.resolve("cgroup.procs").toString();
        return member.command(List.of(
                        "sh",
                        "-c",
                        enter,
                        processes,
                        Distribution.program("etcd").toString()))
                .variable("QUOIN_HEAP", "");
    }

    /** Removes the cgroup, whose processes must have ended. */
    @Override
    public void close() throws IOException {
        Files.delete(directory);
    }
}
