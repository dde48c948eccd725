package dev.quoin.peer.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import dev.quoin.peer.wire.MessageCodec;
import dev.quoin.rpc.wire.MalformedMessageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class EnvelopeTest {
    private static final SnapshotMetadata POINT =
            new SnapshotMetadata(ConfState.of(List.of(1L, -2L), List.of(3L)), 300, 7);
    private static final Message WITHOUT_DATA = Message.builder(MessageType.SNAP)
            .to(1)
            .from(-2)
            .term(7)
            .rejectHint(9)
            .context(new byte[3])
            .snapshot(new Snapshot(POINT, new byte[0]))
            .build();

    @Test
    void streamsTheBytesOfTheWholeMessageAndReadsThemInAnyParts() throws IOException {
        for (long seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            byte[] data = new byte[random.nextInt(1 << random.nextInt(18))];
            random.nextBytes(data);
            byte[] sent = sent(data);
            byte[] whole = MessageCodec.encode(WITHOUT_DATA.withSnapshot(new Snapshot(POINT, data)));
            assertThat(sent)
                    .as("seed %d", seed)
                    .isEqualTo(ByteBuffer.allocate(Long.BYTES + whole.length)
                            .putLong(whole.length)
                            .put(whole)
                            .array());

            byte[] withDatabase = Arrays.copyOf(sent, sent.length + 5);
            BodyStream body = new BodyStream();
            for (int at = 0; at < withDatabase.length; ) {
                int end = Math.min(withDatabase.length, at + random.nextInt(1 << random.nextInt(14)));
                assertThat(body.add(Arrays.copyOfRange(withDatabase, at, end), () -> {}))
                        .isTrue();
                at = end;
            }
            body.end();
            Envelope envelope = new Envelope(EnvelopeTest::keep);
            assertThat(envelope.read(body)).isEqualTo(WITHOUT_DATA);
            assertThat(envelope.data().toByteArray()).isEqualTo(data);
            assertThat(body.readAllBytes()).hasSize(5);
        }
    }

    @Test
    void refusesAMessageThatIsCutOffAnywhere() throws IOException {
        byte[] sent = sent(new byte[200]);
        for (int length = 0; length < sent.length; length++) {
            InputStream cut = new ByteArrayInputStream(sent, 0, length);
            assertThatThrownBy(() -> new Envelope(EnvelopeTest::keep).read(cut))
                    .isInstanceOf(MalformedMessageException.class)
                    .hasMessage(length == 0 || length == Long.BYTES ? "EOF" : "unexpected EOF");
        }
    }

    @Test
    void holdsNoOtherLargeFieldOnTheHeap() {
        byte[] message = MessageCodec.encode(
                Message.builder(MessageType.SNAP).context(new byte[2 << 20]).build());
        byte[] sent = ByteBuffer.allocate(Long.BYTES + message.length)
                .putLong(message.length)
                .put(message)
                .array();
        assertThatThrownBy(() -> new Envelope(EnvelopeTest::keep).read(new ByteArrayInputStream(sent)))
                .hasMessageStartingWith("fields take more than");
    }

    @Seeded
    void aDamagedMessageIsReadOrRefused(long seed) throws IOException {
        Random random = new Random(seed);
        byte[] valid = sent(new byte[20]);
        for (int round = 0; round < 200; round++) {
            Fuzz.accepts(
                    Fuzz.mutate(random, valid),
                    MalformedMessageException.class,
                    input -> new Envelope(EnvelopeTest::keep).read(new ByteArrayInputStream(input)));
        }
    }

    private static StoredBytes keep(InputStream data) throws IOException {
        return StoredBytes.of(data.readAllBytes());
    }

    private static byte[] sent(byte[] data) throws IOException {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        MessageCodec.write(sent, WITHOUT_DATA, StoredBytes.of(data));
        return sent.toByteArray();
    }
}
