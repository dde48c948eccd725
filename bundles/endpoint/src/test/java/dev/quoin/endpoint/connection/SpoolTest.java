package dev.quoin.endpoint.connection;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.MemoryBudget;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SpoolTest {

    @Test
    void extentsStayWithinTheLimitAndReuseOnlyGapsThatFit(@TempDir Path directory) throws IOException {
        Spool spool = new Spool(directory, 64 << 10, new MemoryBudget(1 << 20), ListenerMeters.NONE);
        Spool.Extent first = requireNonNull(spool.reserve(32 << 10));
        Spool.Extent second = requireNonNull(spool.reserve(2));
        assertThat(second.write(Unpooled.wrappedBuffer(new byte[] {1, 2, 3}))).isEqualTo(2);
        assertThat(spool.reserve(32 << 10)).isNull();

        first.close();
        assertThat(spool.reserve(33 << 10)).isNull();
        Spool.Extent third = requireNonNull(spool.reserve(32 << 10));
        third.write(Unpooled.wrappedBuffer(new byte[40 << 10]));

        assertThat(second.read()).containsExactly(1, 2);
        second.close();
        third.close();
        assertThat(directory).isEmptyDirectory();
    }
}
