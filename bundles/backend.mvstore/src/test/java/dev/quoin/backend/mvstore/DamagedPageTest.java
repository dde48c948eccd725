package dev.quoin.backend.mvstore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DamagedPageTest {
    private static final String KEY = "the only key";

    @Test
    void aPageThatClaimsToBeCompressedIsDamageAndAllocatesNothing(@TempDir Path root) throws IOException {
        try (Backend backend = MvStoreBackend.open(root, new UnsyncedCalls())) {
            ContractBatch batch = new ContractBatch();
            batch.put(Bucket.KEY, KEY.getBytes(UTF_8), new byte[20]);
            backend.apply(batch, Durability.BUFFERED);
        }
        Path file = root.resolve("store.mv");
        byte[] bytes = Files.readAllBytes(file);
        // The page's type precedes the key's length. It now says "compressed", and the next bytes "by one GiB".
        int type = new String(bytes, ISO_8859_1).indexOf(KEY) - 2;
        ByteBuffer.wrap(bytes).put(type, new byte[] {2, -1, -1, -1, -1, 3});
        Files.write(file, bytes);

        assertThatThrownBy(() -> MvStoreBackend.open(root, new UnsyncedCalls()))
                .isInstanceOf(BackendException.class)
                .hasStackTraceContaining("has a damaged header");
    }
}
