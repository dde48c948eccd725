package dev.quoin.backend.mvstore;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.h2.mvstore.MVStoreException;
import org.junit.jupiter.api.Test;

class CheckedBytesTest {

    @Test
    void aDamagedLengthAllocatesNothing() {
        ByteBuffer page = ByteBuffer.wrap(new byte[] {-1, -1, -1, -1, 7, 0});
        assertThatThrownBy(() -> CheckedBytes.INSTANCE.read(page)).isInstanceOf(MVStoreException.class);
        assertThatThrownBy(() -> CheckedBytes.INSTANCE.createStorage(Integer.MAX_VALUE))
                .isInstanceOf(MVStoreException.class);
    }
}
