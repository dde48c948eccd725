package dev.quoin.endpoint.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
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

    /** The file has no name while it is open, but its blocks are on the disk. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void theFileHoldsNoClearText(@TempDir Path directory) throws IOException {
        Spool spool = new Spool(directory, 1 << 20, new MemoryBudget(1 << 20), ListenerMeters.NONE);
        String request = "secret!".repeat(20_000);
        Spool.Extent extent = requireNonNull(spool.reserve(request.length()));
        ByteBuf data = Unpooled.copiedBuffer(request, ISO_8859_1);
        extent.write(data.readSlice(5));
        StringBuilder read = new StringBuilder(new String(extent.read(), ISO_8859_1));
        extent.write(data);

        assertThat(Files.readString(openFileIn(directory), ISO_8859_1))
                .hasSameSizeAs(request)
                .doesNotContain("secret!");
        while (!extent.isEmpty()) {
            read.append(new String(extent.read(), ISO_8859_1));
        }
        assertThat(read).hasToString(request);
        extent.close();
    }

    private static Path openFileIn(Path directory) throws IOException {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    if (Files.readSymbolicLink(descriptor).startsWith(directory.toRealPath())) {
                        return descriptor;
                    }
                } catch (NoSuchFileException ignored) {
                    // Another thread has closed it.
                }
            }
        }
        throw new AssertionError("no file is open in " + directory);
    }
}
