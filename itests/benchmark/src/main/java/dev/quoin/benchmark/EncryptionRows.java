package dev.quoin.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;

/** A member with encryption at rest beside the same member without it, which takes the place of etcd. */
final class EncryptionRows {
    private static final int KEY_BYTES = 32;

    private EncryptionRows() {}

    static void run(Pair given) throws IOException, InterruptedException {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        Path keys = Files.createTempFile("benchmark-", ".keys");
        try {
            Files.writeString(keys, "current = k1\nk1 = " + Base64.getEncoder().encodeToString(key));
            Subject plain = given.quoin();
            Pair pair = new Pair(
                    given.options(), given.version(), true, plain, plain.with("--encryption-key-file=" + keys));
            System.out.println("\nIn this group, the columns of etcd are those of Quoin without encryption.");
            pair.compare(List.of(pair.unary("put", 100, 1000, 100_000, new Requests(Requests.KEYS).puts())), false);
            StoreRows.listsAndRestarts(pair);
        } finally {
            Files.delete(keys);
        }
    }
}
