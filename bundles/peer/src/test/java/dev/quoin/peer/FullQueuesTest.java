package dev.quoin.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder.HttpBody;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.server.Caller;
import dev.quoin.endpoint.PeerPort;
import dev.quoin.itests.support.fake.FakeResponder;
import dev.quoin.peer.wire.MessageCodec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Where more is sent than is taken: what a queue does not hold is dropped and reported at once. */
@Timeout(60) // nothing here ever takes more: a sender that waited would do so for good
final class FullQueuesTest {
    private static final String REPORT = "unreachable 2";
    private static final Message BEAT = Message.of(MessageType.HEARTBEAT, 2, 1, 5);
    private static final byte[] MEBIBYTE = new byte[1 << 20];

    @TempDir
    Path directory;

    private TestMember one;

    @BeforeEach
    void start() {
        one = new TestMember(1, directory);
    }

    @AfterEach
    void stop() {
        one.close();
    }

    @Test
    void aStreamHolds4096Messages() {
        attachStuckStream("message", BEAT);
        assertHolds(4_096, BEAT);
    }

    @Test
    void aStreamHolds64MebibytesOfMessages() {
        attachStuckStream("message", BEAT);
        // A little less than 1 MiB, for what a message takes beside its data; all of them share the array.
        Entry entry = new Entry(EntryType.NORMAL, 5, 1, new byte[(1 << 20) - 1_024]);
        assertHolds(
                64,
                Message.builder(MessageType.PROP)
                        .to(2)
                        .from(1)
                        .entries(List.of(entry))
                        .build());
    }

    @Test
    void theStreamOfAppendsHoldsAllThatALeaderHasInFlight() {
        attachStuckStream("msgapp", append(0));
        long mebibytesInFlight = Math.min(64, (Runtime.getRuntime().maxMemory() / 32) >> 20);
        for (int index = 1; index <= mebibytesInFlight + 1; index++) {
            one.transport().send(List.of(append(index)));
        }
        assertThat(one.recorder.events).doesNotContain(REPORT);
    }

    @Test
    void aRepeatedAppendWaitsOnlyOnce() {
        Caller reader = attachStuckStream("msgapp", append(0));
        for (int index : new int[] {1, 1, 1, 1, 2}) {
            one.transport().send(List.of(append(index)));
        }
        for (long before = 0; before < reader.written; reader.resume.run()) {
            before = reader.written;
        }
        assertThat(reader.written / MEBIBYTE.length).isEqualTo(3);
    }

    @Test
    void aLargeMessageIsWrittenInSlicesThatEachHaveTheWriteTimeout() {
        Caller reader = attachStuckStream("msgapp", append(0));
        assertThat(reader.written).isEqualTo(256 << 10);
        reader.resume.run();
        assertThat(reader.written).isEqualTo(512 << 10);
    }

    private static Message append(long index) {
        return Message.builder(MessageType.APP)
                .to(2)
                .from(1)
                .term(5)
                .logTerm(5)
                .index(index)
                .entries(List.of(new Entry(EntryType.NORMAL, 5, index + 1, MEBIBYTE)))
                .build();
    }

    @Test
    void withoutAStreamFourRequestsAreUnderWayAnd64WaitAndARepeatedAppendCountsOnce() {
        // Connections that never come about, instead of answers: those are waited for a limited time only.
        CompletableFuture<SSLEngine> never = new CompletableFuture<>();
        one.transports.secure(PeerPort.observed(PeerPort.tls(Map.of()), port -> never.join()));
        one.transport().putPeer(2, List.of("https://127.0.0.1:1"));
        try {
            one.transport().send(List.of(BEAT, BEAT, BEAT, BEAT, append(1), BEAT, append(1), append(1)));
            assertHolds(64 - 2, BEAT);
        } finally {
            never.cancel(false);
        }
    }

    @Test
    void aMemberThatTakesNothingAnswers500AndIsReportedUnreachable() throws Exception {
        try (TestMember two = new TestMember(2, directory)) {
            two.recorder.taking = false;
            Caller caller = new Caller();
            two.transports.handler().handle(request("POST", "/raft", MessageCodec.encode(BEAT)), caller);
            assertThat(caller.status).isEqualTo(500);
            one.knows(two);
            one.transport().send(List.of(BEAT));
            one.recorder.awaitEvent(REPORT);
            two.recorder.taking = true;
            one.transport().send(List.of(BEAT));
            assertThat(two.recorder.message()).isEqualTo(BEAT);
        }
    }

    /** So many are taken without a word, and the next one is reported before its sender goes on. */
    private void assertHolds(int count, Message message) {
        for (int i = 0; i < count; i++) {
            one.transport().send(List.of(message));
        }
        assertThat(one.recorder.events).doesNotContain(REPORT);
        one.transport().send(List.of(message));
        assertThat(one.recorder.events).contains(REPORT);
    }

    /** Lets member 2 read a stream, and stop with the first message, which waits no longer in the queue. */
    private Caller attachStuckStream(String type, Message first) {
        one.transport().putPeer(2, List.of("http://127.0.0.1:1"));
        Caller caller = new Caller();
        one.transports.handler().handle(request("GET", "/raft/stream/" + type + "/2", new byte[0]), caller);
        assertThat(one.streamsTo(2)).isEqualTo(1);
        one.transport().send(List.of(first));
        return caller;
    }

    private static HttpRequest request(String method, String path, byte[] body) {
        Map<String, List<String>> headers = Map.of(
                "x-server-version", List.of("3.4.23"),
                "x-min-cluster-version", List.of("3.0.0"),
                "x-etcd-cluster-id", List.of(Long.toHexString(TestMember.CLUSTER)),
                "x-raft-to", List.of("1"));
        return new HttpRequest(method, path, Map.of(), headers, body, "peer", "127.0.0.1:1", "");
    }

    /** Another member's end of a connection: keeps the status of an answer, and takes more of a stream only when resumed. */
    private static final class Caller implements FakeResponder, HttpBody {
        private int status;
        private long written;
        private Runnable resume = () -> {};

        @Override
        public void respond(int code, Map<String, String> headers, byte[] body) {
            status = code;
        }

        @Override
        public HttpBody stream(int code, Map<String, String> headers) {
            status = code;
            return this;
        }

        @Override
        public boolean write(byte[] part) {
            written += part.length;
            return false;
        }

        @Override
        public void onWritable(Runnable task) {
            resume = task;
        }

        @Override
        public boolean open() {
            return true;
        }

        @Override
        public void end() {}

        @Override
        public void execute(Runnable task) {
            task.run();
        }
    }
}
