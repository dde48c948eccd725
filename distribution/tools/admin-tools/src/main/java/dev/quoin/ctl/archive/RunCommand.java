package dev.quoin.ctl.archive;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.quoin.archiver.follow.Archiver;
import dev.quoin.archiver.follow.Destination;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Point;
import dev.quoin.client.Client;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.ctl.TemporaryDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "run",
        description = {
            "Backs up a cluster continuously to a directory or a bucket, with a lag of a few"
                    + " seconds, until it is stopped.",
            "The members must have the archive feature. If authentication is enabled, --user must"
                    + " have the role quoin-archiver, and permission to read all keys."
        },
        mixinStandardHelpOptions = true)
final class RunCommand implements Callable<Integer> {

    /** What a heap of 64 MiB leaves with any collector: a segment, its encoding, and the next response. */
    private static final long HEAP_BYTES_MIN = 56 << 20;

    private static final Duration STOP_MAX = Duration.ofSeconds(20);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--to",
            required = true,
            paramLabel = "ARCHIVE",
            converter = Location.Converter.class,
            description = "The archive, which is created if it is missing: " + Location.FORMS + ".")
    private Location to = new Location("", null);

    @Option(
            names = "--public-key",
            paramLabel = "FILE",
            description = "Encrypt the archive with this public key file from 'archive keygen'.")
    private @Nullable Path publicKey;

    @Option(
            names = "--retention",
            paramLabel = "DURATION",
            converter = Durations.class,
            description = "How long each point in time remains restorable (default: the retention stored in the"
                    + " archive, or 7d).")
    private @Nullable Duration retention;

    @Option(
            names = "--base-interval",
            paramLabel = "DURATION",
            converter = Durations.class,
            description = "Time between base snapshots, which are full copies of the database (default: 24h).")
    private Duration baseInterval = Archiver.Settings.DEFAULTS.baseInterval();

    @Option(
            names = "--metrics-address",
            paramLabel = "HOST:PORT",
            description = "Serve /metrics on this address (default: metrics are not served).")
    private String metricsAddress = "";

    @Option(
            names = "--accept-cluster",
            paramLabel = "ID",
            description =
                    "Allow the restored cluster with this cluster ID to continue the archive. Its history"
                            + " is stored as a new timeline. An archiver that runs during the restore usually needs no such option.")
    private String acceptedCluster = "0";

    @Option(
            names = "--no-delete",
            description = "Never delete a file, for a locked bucket or credentials without that right. Run"
                    + " 'archive expire' with other credentials instead.")
    private boolean noDelete;

    @Option(
            names = "--spool-bytes",
            paramLabel = "N",
            description = "How many bytes of compressed log may wait in TMPDIR while the archive cannot be"
                    + " written (default: 536870912, which is 512 MiB).")
    private long spoolBytes = Archiver.Settings.DEFAULTS.spoolBytes();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Override
    @SuppressWarnings("try") // the lock and the metrics are only held
    public Integer call() throws IOException, CommandException, InterruptedException {
        if (Runtime.getRuntime().maxMemory() < HEAP_BYTES_MIN) {
            throw new CommandException("the archiver needs a heap of 64 MiB; raise it with QUOIN_JAVA_OPTS=-Xmx64m");
        }
        if (!acceptedCluster.matches("\\p{XDigit}{1,16}")) {
            throw new CommandException("--accept-cluster must be a cluster ID in hexadecimal, not " + acceptedCluster);
        }
        if (spoolBytes < 1) {
            throw new CommandException("--spool-bytes must be at least 1");
        }
        Archiver.Settings settings = new Archiver.Settings(
                baseInterval,
                retention,
                Long.parseUnsignedLong(acceptedCluster, 16),
                publicKey == null ? null : KeyFiles.publicKey(publicKey),
                !noDelete,
                spoolBytes);
        Place place = new Place(to);
        if (to.bucket() != null || Files.isReadable(TemporaryDirectory.path())) {
            TemporaryFiles.deleteLeftovers(TemporaryDirectory.path());
        }
        CountDownLatch ended = new CountDownLatch(1);
        try (Client client = cluster.connect();
                Closeable lock = to.lock()) {
            Archiver archiver = new Archiver(client, place, settings, this::log);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                archiver.stop();
                if (!Uninterruptibles.awaitUninterruptibly(ended, STOP_MAX)) {
                    log(
                            "warning: stopped while a request had no answer; the archive may lack the last entries that were read");
                }
            }));
            try (Closeable metrics =
                    metricsAddress.isEmpty() ? () -> {} : ArchiverMetrics.serve(metricsAddress, archiver)) {
                if (to.bucket() != null) {
                    log("opening the bucket; the cluster's log is not read until it answers");
                }
                archiver.run();
            }
            log("stopped");
        } finally {
            ended.countDown();
        }
        return 0;
    }

    private void log(String message) {
        spec.commandLine()
                .getErr()
                .println(Point.format(System.currentTimeMillis()) + " " + Commands.printable(message));
    }

    private record Place(Location archive) implements Destination {
        @Override
        public ArchiveStore open() throws IOException {
            return archive.open();
        }

        @Override
        public Path newFile() throws IOException {
            return archive.bucket() != null
                    ? TemporaryFiles.create(TemporaryDirectory.require())
                    : archive.directory().newFile();
        }

        @Override
        public Path newSpoolFile() throws IOException {
            Path directory = TemporaryDirectory.path();
            return Files.isWritable(directory) ? TemporaryFiles.create(directory) : newFile();
        }
    }
}
