package dev.quoin.embedded.runtime;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/**
 * An unpacked copy of the distribution that this jar carries, with a class loader that sees the launcher, its libraries and the
 * JDK. The host's classes and these are invisible to each other. Members of one installation share its libraries and its memory
 * budget. Thread-safe.
 */
public final class Installation implements AutoCloseable {
    /** Replaces the system properties for the members of all installations, which record their file locks in it. */
    static final Properties PROPERTIES = new Properties();

    private static final String RESOURCE = "distribution.zip";
    private static final long THREADS_END_SECONDS_MAX = 5;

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

    private final TemporaryDirectory directory;
    private final LibraryLoader loader;
    private final @Nullable Function<String, System.Logger> loggers;

    private Installation(
            TemporaryDirectory directory, LibraryLoader loader, @Nullable Function<String, System.Logger> loggers) {
        this.directory = directory;
        this.loader = loader;
        this.loggers = loggers;
    }

    /**
     * Unpacks the distribution into a directory, which the installation closes.
     *
     * @param loggers the host's loggers by name, or null to log to standard error
     */
    public static Installation open(
            TemporaryDirectory directory,
            long heapBytes,
            long directBytes,
            @Nullable Function<String, System.Logger> loggers) {
        Installation installation;
        try {
            unpack(directory.path());
            installation = new Installation(directory, LibraryLoader.open(libraries(directory.path())), loggers);
        } catch (IOException e) {
            directory.close();
            throw new UncheckedIOException(
                    "cannot unpack Quoin into " + directory.path() + ": " + e
                            + "; check the free space and the permissions of the temporary directory",
                    e);
        }
        try {
            installation.connect(heapBytes, directBytes);
            return installation;
        } catch (ReflectiveOperationException e) {
            installation.close();
            throw new IllegalStateException(
                    "the distribution in this jar is of another version than its classes;"
                            + " use the same version for all dev.quoin dependencies",
                    e);
        }
    }

    private void connect(long heapBytes, long directBytes) throws ReflectiveOperationException {
        Method embed = loader.loadClass("dev.quoin.api.jvm.MemberJvm")
                .getDeclaredMethod("embed", long.class, long.class, Properties.class);
        embed.setAccessible(true);
        embed.invoke(null, heapBytes, directBytes, PROPERTIES);
        if (loggers != null) {
            loader.loadClass("dev.quoin.lib.log.HostLog")
                    .getMethod("use", Function.class)
                    .invoke(null, loggers);
        }
    }

    public Path home() {
        return directory.path();
    }

    public ClassLoader loader() {
        return loader;
    }

    @Nullable
    Function<String, System.Logger> loggers() {
        return loggers;
    }

    /**
     * Waits for the threads of stopped members to end. Netty's global executor, for one, stays for a second after its last task.
     *
     * @return the names of the threads that are still alive after {@value #THREADS_END_SECONDS_MAX} seconds
     */
    public List<String> awaitThreads() throws InterruptedException {
        detachJdkThreads();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(THREADS_END_SECONDS_MAX);
        while (true) {
            List<Thread> left = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getContextClassLoader() == loader
                            || thread.getClass().getClassLoader() == loader)
                    .toList();
            if (left.isEmpty() || System.nanoTime() - end >= 0) {
                return left.stream().map(Thread::getName).toList();
            }
            // The console is compiled for Java 17, whose HttpClient has no close. An interrupt ends its selector.
            left.stream()
                    .filter(thread -> thread.getName().matches("HttpClient-\\d+-SelectorManager"))
                    .forEach(Thread::interrupt);
            for (Thread thread : left) {
                TimeUnit.NANOSECONDS.timedJoin(thread, end - System.nanoTime());
            }
        }
    }

    /** The JDK starts these threads for the whole JVM, and they inherit the class loader of whoever needs them first. */
    private void detachJdkThreads() {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            String name = thread.getName();
            if (thread.getContextClassLoader() == loader
                    && (name.startsWith("process reaper") || name.equals("ForkJoinPool.commonPool-delayScheduler"))) {
                thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
            }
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

    /** Deletes the files. All members must have been stopped. */
    @Override
    public void close() {
        try {
            loader.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            directory.close();
        }
    }
}
