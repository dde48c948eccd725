package dev.quoin.junit;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The distribution that this jar carries, unpacked once for all clusters of the JVM, with a class loader that sees the
 * launcher, its framework and the JDK: nothing of the test's class path, and the test nothing of it. It is deleted when
 * its last holder releases it. Thread-safe.
 */
final class Installation {
    private static final String RESOURCE = "distribution.zip";
    /** Netty's flight recorder events would hold on to the class loaders of every framework that there ever was. */
    private static final String NETTY_EVENTS = "io.netty.jfr.enabled";

    /** Half of the classes of a member. What is left has state, which each member keeps for itself. */
    private static final List<String> SHARED = List.of(
            "lib",
            "system/com/google",
            "system/io/netty",
            "system/dev/quoin/lib.grpc",
            "system/dev/quoin/lib.xodus",
            "system/dev/quoin/rpc",
            "system/dev/quoin/api");

    /** With the small pieces of {@link Files#copy} unpacking takes twice as long, since none of it is compiled yet. */
    private static final int PIECE_BYTES = 256 << 10;

    private static @Nullable Installation current;
    private static int holders;

    private final TemporaryDirectory directory;
    private final LibraryLoader loader;
    private final Ports ports = new Ports();

    private Installation(TemporaryDirectory directory, LibraryLoader loader) {
        this.directory = directory;
        this.loader = loader;
    }

    /** Unpacks it where that has not been done. Each call is to be followed by one of {@link #release}. */
    static synchronized Installation acquire() {
        Installation known = current;
        if (known == null) {
            known = unpack();
            current = known;
        }
        holders++;
        return known;
    }

    /** Releases one reference. */
    static synchronized void release() {
        holders--;
        Installation known = current;
        if (holders == 0 && known != null) {
            current = null;
            known.remove();
        }
    }

    Path home() {
        return directory.path();
    }

    ClassLoader loader() {
        return loader;
    }

    Ports ports() {
        return ports;
    }

    private static Installation unpack() {
        if (System.getProperty(NETTY_EVENTS) == null) {
            System.setProperty(NETTY_EVENTS, "false");
        }
        TemporaryDirectory directory = TemporaryDirectory.create("quoin-junit-");
        try {
            unpack(directory.path());
            return new Installation(directory, LibraryLoader.open(libraries(directory.path())));
        } catch (IOException e) {
            directory.close();
            throw new UncheckedIOException(e);
        }
    }

    private static void unpack(Path directory) throws IOException {
        InputStream resource = Installation.class.getResourceAsStream(RESOURCE);
        if (resource == null) {
            throw new IOException(RESOURCE + " is not in the jar");
        }
        byte[] piece = new byte[PIECE_BYTES];
        try (ZipInputStream zip = new ZipInputStream(resource)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = directory.resolve(entry.getName());
                Path parent = entry.isDirectory() ? target : target.getParent();
                if (parent != null) {
                    Files.createDirectories(parent);
                }
                if (!entry.isDirectory()) {
                    write(zip, target, piece);
                }
            }
        }
    }

    private static void write(InputStream from, Path to, byte[] piece) throws IOException {
        try (OutputStream out = new FileOutputStream(to.toFile())) {
            for (int read = from.read(piece); read >= 0; read = from.read(piece)) {
                out.write(piece, 0, read);
            }
        }
    }

    /** The launcher, and what all members load alike: once in the JVM, and not once for each. */
    private static List<Path> libraries(Path directory) throws IOException {
        List<Path> jars = new ArrayList<>();
        for (String part : SHARED) {
            try (Stream<Path> files = Files.walk(directory.resolve(part))) {
                files.filter(file -> file.toString().endsWith(".jar")).sorted().forEach(jars::add);
            }
        }
        return jars;
    }

    private void remove() {
        try {
            loader.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            ports.close();
            directory.close();
        }
    }
}
