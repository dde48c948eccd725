package dev.quoin.lib.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.os.BlockingOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LineQueueTest {

    @Test
    void aFullNonBlockingPipeLosesNoByteEvenIfTheWriterIsInterrupted() throws Exception {
        Pipe pipe = Pipe.open();
        CompletableFuture<Thread> foundFull = new CompletableFuture<>();
        try (Pipe.SinkChannel sink = pipe.sink();
                Pipe.SourceChannel source = pipe.source()) {
            sink.configureBlocking(false);
            LineQueue queue = queue(new BlockingOutput(new Watched(sink, foundFull))::write);
            StringBuilder all = new StringBuilder();
            for (int i = 0; i < 40; i++) {
                String line = (i + " ").repeat(500 * i) + "\n";
                all.append(line);
                queue.add(line.getBytes(UTF_8));
            }
            foundFull.get().interrupt();
            byte[] read = Channels.newInputStream(source).readNBytes(all.length());
            assertThat(read).isEqualTo(all.toString().getBytes(UTF_8));
        }
    }

    @Test
    void linesThatTheOutputRefusesAreCountedOnALineOfTheirOwnOnceItWorksAgain() {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        AtomicInteger room = new AtomicInteger("one\ntw".length());
        LineWriter writer = writer(bytes -> {
            int taken = Math.min(bytes.length, room.get());
            written.write(bytes, 0, taken);
            room.addAndGet(-taken);
            if (taken < bytes.length) {
                throw new IOException("No space left on device");
            }
        });
        writer.write("one\n".getBytes(UTF_8));
        writer.write("two\n".getBytes(UTF_8));
        writer.reportGap(5);
        writer.write("three\n".getBytes(UTF_8));
        room.set(100);
        writer.write("four\n".getBytes(UTF_8));
        writer.write("five\n".getBytes(UTF_8));
        assertThat(written.toString(UTF_8)).isEqualTo("one\ntw\nlost 7\nfour\nfive\n");
    }

    private static LineQueue queue(LineWriter.Output output) {
        return new LineQueue(writer(output));
    }

    private static LineWriter writer(LineWriter.Output output) {
        return new LineWriter(output, lost -> ("lost " + lost + "\n").getBytes(UTF_8));
    }

    /** Tells which thread has found the channel full. */
    private record Watched(WritableByteChannel channel, CompletableFuture<Thread> foundFull)
            implements WritableByteChannel {
        @Override
        public int write(ByteBuffer bytes) throws IOException {
            int written = channel.write(bytes);
            if (written == 0) {
                foundFull.complete(Thread.currentThread());
            }
            return written;
        }

        @Override
        public boolean isOpen() {
            return channel.isOpen();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
