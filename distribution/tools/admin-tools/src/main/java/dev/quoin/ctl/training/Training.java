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

    private Training() {}

    /** Takes an empty directory, the ahead-of-time cache to write, the features, and the number of members. */
    public static void main(String[] arguments) throws InterruptedException {
        Path work = Path.of(arguments[0]).toAbsolutePath();
        try {
            Path server = Path.of(System.getProperty("quoin.home"), "bin", "etcd");
            train(work, TrainingMember.cluster(server, work, arguments[2], Integer.parseInt(arguments[3])));
            keep(work.resolve(RECORDED), Path.of(arguments[1]));
        } catch (IOException | GeneralSecurityException e) {
            System.err.println("share-classes: " + FailureText.of(e));
            System.exit(1);
        }
        System.exit(0);
    }

    private static void train(Path work, List<TrainingMember> members)
            throws IOException, InterruptedException, GeneralSecurityException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> members.forEach(TrainingMember::kill)));
        SelfSigned.rsa(List.of("127.0.0.1"), 1, Instant.now().minus(Duration.ofDays(1)))
                .write(work.resolve(TrainingMember.CERTIFICATE), work.resolve(TrainingMember.KEY));
        TrainingMember recorded = members.get(0);
        for (TrainingMember member : members) {
            member.start(TrainingMember.SHORT_LIVED);
        }
        recorded.awaitReady(members);
        TrainingRequests.send(work, recorded.clientUrl(), 1);
        recorded.kill();

        recorded.start(RECORD_AOT);
        recorded.awaitReady(members);
        // An ahead-of-time cache also records which methods are hot.
        TrainingRequests.send(work, recorded.clientUrl(), 200);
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
