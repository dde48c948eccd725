package dev.quoin.gocompat.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.Pipe;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class BlockingStreamsTest {
    @Test
    void aNonBlockingPipeCarriesEveryByteOfAnInterruptedWriter() throws Exception {
        byte[] bytes = new byte[1 << 20];
        new Random(1).nextBytes(bytes);
        Pipe pipe = Pipe.open();
        pipe.sink().configureBlocking(false);
        pipe.source().configureBlocking(false);
        FutureTask<Boolean> writer = new FutureTask<>(() -> {
            try (Pipe.SinkChannel sink = pipe.sink()) {
                Thread.currentThread().interrupt();
                new BlockingOutput(sink).write(bytes, 3, bytes.length - 3);
                return Thread.interrupted();
            }
        });
        new Thread(writer).start();
        try (Pipe.SourceChannel source = pipe.source()) {
            BlockingInput in = new BlockingInput(source);
            assertThat(in.read()).isEqualTo(Byte.toUnsignedInt(bytes[3]));
            assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOfRange(bytes, 4, bytes.length));
            assertThat(in.read()).isEqualTo(-1);
        }
        assertThat(writer.get()).as("the interrupt is kept").isTrue();
    }
}
