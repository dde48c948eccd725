package dev.quoin.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.gocompat.datadir.DataLayout;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the member's next start that it has left by itself, and was not removed by an operator. */
record DepartureFile(Path dataDirectory) {
    private static final Logger LOG = LoggerFactory.getLogger("dev.quoin.embedded");

    /** With this state, the next start asks the cluster whether the removal took place. */
    void leaving() {
        write(DataLayout.LEAVING);
    }

    void left() {
        write(DataLayout.LEFT);
    }

    void stayed() {
        write("");
    }

    /** A member must be able to leave because its disk has failed. */
    private void write(String state) {
        Path file = dataDirectory.resolve(Path.of(DataLayout.MEMBER, DataLayout.SNAP, DataLayout.DEPARTURE));
        Path next = file.resolveSibling(DataLayout.DEPARTURE + ".leave.tmp");
        try {
            // Unlike a channel, a stream is not closed by an interrupt of the application's thread.
            try (FileOutputStream out = new FileOutputStream(next.toFile())) {
                out.write((state + "\n").getBytes(UTF_8));
                out.getFD().sync();
            }
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.warn(
                    "cannot write {}; delete the data directory before the member joins again: {}", file, e.toString());
        }
    }
}
