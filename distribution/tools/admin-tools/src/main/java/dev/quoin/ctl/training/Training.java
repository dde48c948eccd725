package dev.quoin.ctl.training;

import dev.quoin.gocompat.x509.SelfSigned;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Records a member that restarts in a cluster with TLS and then serves requests. A restart loads nearly all that a first start does,
 * and the recovery besides.
 */
public final class Training {
    private static final String RECORDED = "recorded";

    /** Adapters are machine code for this processor, and an image runs on others. */
    private static final String RECORD_AOT =
            "-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:AOTCacheOutput=" + RECORDED;

    /**
     * An optimised method no longer adds to its profile, so it would know only the first kinds of request. Its record would also name
     * the classes that its compilation saw, and a member that does not initialize them all, such as those of TLS, could not use it.
     */
    private static final String PROFILE_THROUGHOUT = " -XX:Tier4InvocationThreshold=1000000000"
            + " -XX:Tier4MinInvocationThreshold=1000000000 -XX:Tier4BackEdgeThreshold=1000000000";

    private Training() {}

    /** Takes {@code full} or {@code quick}, an empty directory, the ahead-of-time cache to write, the features, and the number of members. */
    public static void main(String[] arguments) throws InterruptedException {
        Path work = Path.of(arguments[1]).toAbsolutePath();
        try {
            Path server = Path.of(System.getProperty("quoin.home"), "bin", "etcd");
            train(
                    work,
                    arguments[0].equals("full"),
                    TrainingMember.cluster(server, work, arguments[3], Integer.parseInt(arguments[4])));
            keep(work.resolve(RECORDED), Path.of(arguments[2]));
        } catch (IOException | GeneralSecurityException e) {
            System.err.println("share-classes: " + FailureText.of(e));
            System.exit(1);
        }
        System.exit(0);
    }

    private static void train(Path work, boolean full, List<TrainingMember> members)
            throws IOException, InterruptedException, GeneralSecurityException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> members.forEach(TrainingMember::kill)));
        SelfSigned.rsa(List.of("127.0.0.1"), 1, Instant.now().minus(Duration.ofDays(1)))
                .write(work.resolve(TrainingMember.CERTIFICATE), work.resolve(TrainingMember.KEY));
        TrainingMember recorded = members.get(0);
        for (TrainingMember member : members) {
            member.start(TrainingMember.SHORT_LIVED);
        }
        recorded.awaitReady(members);
        TrainingLoad load = new TrainingLoad(work, full);
        load.prepare(recorded);
        recorded.kill();

        recorded.start(RECORD_AOT + PROFILE_THROUGHOUT);
        recorded.awaitReady(members);
        load.send(members);
        recorded.stop();
        if (!Files.exists(work.resolve(RECORDED))) {
            throw new IOException("this JVM wrote no class cache:\n" + recorded.lastLines());
        }
    }

    /** A JVM maps the class cache unchecked, so it must be on the disk before it gets its name. */
    private static void keep(Path recorded, Path cache) throws IOException {
        Files.move(recorded, cache, StandardCopyOption.REPLACE_EXISTING);
        FileOperations.syncFile(cache);
    }
}
