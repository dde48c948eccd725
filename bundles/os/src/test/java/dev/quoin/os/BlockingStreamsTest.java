package dev.quoin.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileOutputStream;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class BlockingStreamsTest {
    @Test
    void aNonBlockingPipeCarriesEveryByte() throws Exception {
        byte[] bytes = new byte[1 << 20];
        new Random(1).nextBytes(bytes);
        Pipe pipe = Pipe.open();
        pipe.sink().configureBlocking(false);
        pipe.source().configureBlocking(false);
        FutureTask<Integer> writer = new FutureTask<>(() -> {
            try (Pipe.SinkChannel sink = pipe.sink()) {
                new BlockingOutput(sink).write(bytes, 3, bytes.length - 3);
                return 0;
            }
        });
        new Thread(writer).start();
        try (Pipe.SourceChannel source = pipe.source()) {
            BlockingInput in = new BlockingInput(source);
            assertThat(in.read()).isEqualTo(Byte.toUnsignedInt(bytes[3]));
            assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOfRange(bytes, 4, bytes.length));
            assertThat(in.read()).isEqualTo(-1);
        }
        writer.get();
    }

    @Test
    void anEarlierInterruptClosesNothingAndIsKept(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("output");
        try (FileOutputStream stream = new FileOutputStream(file.toFile())) {
            Thread.currentThread().interrupt();
            new BlockingOutput(stream.getChannel()).write('a');
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(file).hasContent("a");
    }
}
