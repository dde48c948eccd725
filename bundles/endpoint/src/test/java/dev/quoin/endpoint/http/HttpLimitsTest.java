package dev.quoin.endpoint.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.endpoint.FullBudget;
import dev.quoin.endpoint.connection.TransferLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Slow, silent and greedy clients, on virtual time. */
final class HttpLimitsTest {
    private static final int MIB = 1 << 20;

    private final PathTable paths = new PathTable(new ReadinessGate(() -> null, () -> null));
    private final Queue<HttpResponder> polls = new ArrayDeque<>();
    private final List<Client> clients = new ArrayList<>();
    /** Large requests and responses get 7 MiB of it, and a body counts three times. */
    private final MemoryBudget budget = new MemoryBudget(10 * MIB);

    private TransferLimits limits = TransferLimits.clients(2 * MIB, budget);

    private final SharedArrays shared = new SharedArrays(budget.account().open(Charge.Kind.REQUEST));
    private int handled;

    @BeforeEach
    void routes() {
        paths.add(
                (request, responder) -> {
                    handled++;
                    responder.respond(200, Map.of(), new byte[Integer.parseInt(request.parameter("n"))]);
                },
                new CallScope(),
                List.of("/bytes"),
                Set.of("client"));
        paths.add((request, responder) -> polls.add(responder), new CallScope(), List.of("/poll"), Set.of("client"));
    }

    @AfterEach
    void everyByteIsGivenBack() {
        clients.forEach(Client::leave);
        assertThat(budget.used()).isZero();
    }

    @Test
    void aClientThatPipelinesAndDoesNotReadHoldsOneResponse() {
        Client client = new Client().send(get(100_000).repeat(2_000));
        assertThat(handled).isEqualTo(1);
        assertThat(client.channel.config().isAutoRead()).isFalse();
        assertThat(budget.used()).isBetween(100_000L, 500_000L);
        client.read(10);
        assertThat(handled).isGreaterThan(1).isLessThan(10);
    }

    @Test
    void readingGoesOnBehindAnEndlessResponseSoThatADisconnectIsNoticed() {
        Client client = new Client().send("GET /poll HTTP/1.1\r\n\r\n".repeat(20));
        HttpResponder.HttpBody watch = polls.remove().stream(200, Map.of());
        assertThat(client.pass(4).channel.config().isAutoRead()).isFalse();
        assertThat(client.pass(2).channel.config().isAutoRead()).isTrue();
        assertThat(client.open()).isTrue();
        watch.end();
        assertThat(client.readAll()).startsWith("HTTP/1.1 200 ");
        assertThat(client.open()).isFalse();
        assertThat(polls).isEmpty();
    }

    @Test
    void aHeadHasAtMostAThousandHeaders() {
        String line = "GET /bytes?n=1 HTTP/1.1\r\n";
        assertThat(new Client().send(line + "a:\r\n".repeat(1_000) + "\r\n").readAll())
                .startsWith("HTTP/1.1 200 ");
        assertThat(new Client().send(line + "a:\r\n".repeat(1_001) + "\r\n").readAll())
                .startsWith("HTTP/1.1 431 ");
    }

    @Test
    void aLongHeadStaysChargedWhileItsConnectionLingers() {
        Client client = new Client()
                .send("PUT /bytes?n=1 HTTP/1.1\r\nContent-Length: 999999999\r\na: " + "x".repeat(100_000) + "\r\n\r\n");
        assertThat(client.readAll()).startsWith("HTTP/1.1 413 ");
        assertThat(budget.used()).isGreaterThan(100_000);
        assertThat(client.pass(6).open()).isFalse();
        assertThat(budget.used()).isZero();
    }

    @Test
    void onlyTheHeadMayEndItsLinesWithABareLineFeed() {
        String head = "PUT /bytes?n=1 HTTP/1.1\nHost: a\nTransfer-Encoding: chunked\n\n";
        assertThat(new Client().send(head + "1\r\nx\r\n0\r\n\r\n").readAll()).startsWith("HTTP/1.1 200 ");
        for (String body : List.of("1\nx\r\n0\r\n\r\n", "1\r\nx\n0\r\n\r\n", "1;a\nx\r\n0\r\n\r\n")) {
            assertThat(new Client().send(head + body).readAll()).startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    void anUnreadResponseIsDroppedAfterAMinute() {
        Client client = new Client().send(get(MIB));
        assertThat(client.pass(59).open()).isTrue();
        assertThat(client.pass(2).open()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "CATCH_UP, CATCH_UP, 60",
        "WATCH, SLOW_WATCH, 60",
        "CATCH_UP, WATCH, 5",
        "WATCH, READ, 5",
        "READ, CATCH_UP, 5"
    })
    void aWatcherBehindAFullSocketHasAMinuteUnlessOtherResponsesWait(
            Charge.Work own, Charge.Work waiting, int seconds) {
        Client client = new Client().send("GET /poll HTTP/1.1\r\n\r\n");
        HttpResponder responder = polls.remove();
        responder.memory().classify(own);
        responder.stream(200, Map.of()).write(new byte[MIB]);
        Charge other = FullBudget.waitingResponse(budget, waiting);

        client.pass(seconds - 1).read(4);
        assertThat(client.pass(seconds - 1).open()).isTrue();
        assertThat(client.pass(3).open()).isFalse();
        other.close();
    }

    @Test
    void aSlowPeerThatStillReadsOneLargeWriteStaysConnected() {
        limits = TransferLimits.peers(budget);
        Client peer = new Client().send("GET /poll HTTP/1.1\r\n\r\n");
        polls.remove().stream(200, Map.of()).write(new byte[4 * MIB]);
        for (int i = 0; i < 20; i++) {
            assertThat(peer.pass(3).open()).isTrue();
            peer.read(4);
        }
        assertThat(peer.pass(7).open()).isFalse();
    }

    @Test
    void unreadResponsesHaveABudgetThatSparesSmallOnes() {
        Client greedy = new Client().send(get(7 * MIB));
        // An oversized response leaves the share of large ones free, so another client has to fill that.
        new Client().send(get(MIB));
        assertThat(new Client().send(get(MIB)).readAll()).startsWith("HTTP/1.1 429 ");
        assertThat(new Client().send(get(100)).readAll()).startsWith("HTTP/1.1 200 ");
        assertThat(greedy.pass(6).open()).isFalse();
        assertThat(new Client().send(get(MIB)).readAll()).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void oneResponseMayExceedTheBudget() {
        assertThat(new Client().send(get(11 * MIB)).readAll()).hasSizeGreaterThan(11 * MIB);
    }

    @Test
    void aBodyIsNotReadUntilAStalledOneHasBeenCutOff() {
        Client stalled = new Client().send(put(2 * MIB) + "x".repeat(2 * MIB - 1_000));
        Client waiting = new Client().send(put(MIB) + "x");
        assertThat(waiting.channel.config().isAutoRead()).isFalse();
        assertThat(new Client().send(get(1)).readAll()).startsWith("HTTP/1.1 200 ");

        assertThat(stalled.pass(7).readAll()).startsWith("HTTP/1.1 408 ");
        assertThat(stalled.pass(6).open()).isFalse();
        assertThat(waiting.pass(1).channel.config().isAutoRead()).isTrue();
        assertThat(waiting.send("x".repeat(MIB - 1)).readAll()).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void aRequestThatCannotEvenWaitIsRefusedInTheWordsOfItsHandler() {
        paths.add(
                new HttpHandler() {
                    @Override
                    public void handle(HttpRequest request, HttpResponder responder) {
                        responder.respond(200, "text/plain", "served");
                    }

                    @Override
                    public boolean isEssential(HttpRequest head) {
                        return head.method().equals("DELETE");
                    }

                    @Override
                    public void refuse(HttpRequest head, HttpResponder responder, String reason) {
                        responder.respond(503, "text/plain", "own: " + reason);
                    }
                },
                new CallScope(),
                List.of("/own"),
                Set.of("client"));
        try (FullBudget others = new FullBudget(budget)) {
            others.leaveNoRoomToWait();
            assertThat(new Client().send("PUT /own HTTP/1.1\r\n\r\n").readAll())
                    .startsWith("HTTP/1.1 503 ")
                    .endsWith("own: etcdserver: too many requests");
            assertThat(new Client().send(get(1)).readAll()).startsWith("HTTP/1.1 429 ");
            assertThat(new Client().send("DELETE /own HTTP/1.1\r\n\r\n").readAll())
                    .endsWith("served");
        }
    }

    @Test
    void requestsWaitForMemoryWithoutATimeLimit() {
        String chunk = "8000\r\n" + "x".repeat(0x8000) + "\r\n";
        String chunked = put(0).replace("Content-Length: 0", "Transfer-Encoding: chunked") + chunk;
        FullBudget others = new FullBudget(budget);
        List<Client> waiting =
                List.of(new Client().send(get(1)), new Client().send(put(MIB) + "x"), new Client().send(chunked));
        assertThat(waiting)
                .allSatisfy(client -> assertThat(client.pass(600).readAll()).isEmpty());

        others.close();
        waiting.forEach(client -> client.pass(1));
        waiting.get(1).send("x".repeat(MIB - 1));
        waiting.get(2).send(chunk + "0\r\n\r\n");
        assertThat(waiting).allSatisfy(client -> assertThat(client.readAll()).startsWith("HTTP/1.1 200 "));
        assertThat(budget.refusals()).isZero();
    }

    @Test
    void pipelinedRequestsDoNotHoldTheMemoryThatTheRequestBeforeThemWaitsFor() {
        Charge others = budget.account().open(Charge.Kind.REQUEST);
        others.classify(Charge.Work.WRITE);
        others.add(7 * MIB);
        String request = put(20_000) + "x".repeat(20_000);
        for (int i = 0; i < 40; i++) {
            new Client().send(request.repeat(3));
        }
        assertThat(budget.waiting()).isEqualTo(40);

        // Less than the requests that were read ahead take.
        others.add(-MIB);
        for (int round = 0; round < 40; round++) {
            clients.forEach(client -> client.pass(1).readAll());
        }
        assertThat(handled).isEqualTo(120);
        others.close();
    }

    @Test
    void aWriteWhoseResponseIsDroppedIsNotAnsweredAsRefused() {
        Client client = new Client().send("PUT /poll HTTP/1.1\r\n\r\n");
        try (Charge others = budget.account().open(Charge.Kind.RESPONSE)) {
            others.classify(Charge.Work.WRITE);
            others.add(10 * MIB);
            others.child(Charge.Kind.RESPONSE).add(MIB);
            polls.remove().respond(200, Map.of(), new byte[MIB]);
            assertThat(client.readAll()).startsWith("HTTP/1.1 500 ").contains("a write may have taken effect");
        }
    }

    @Test
    void aWriteAndItsResponseAreServedWhileReadsHoldTheWholeBudget() {
        try (Charge others = budget.account().open(Charge.Kind.RESPONSE)) {
            others.add(11 * MIB);
            Client client =
                    new Client().send("PUT /poll HTTP/1.1\r\nContent-Length: 50000\r\n\r\n" + "x".repeat(50_000));
            polls.remove().respond(200, Map.of(), new byte[MIB]);
            assertThat(client.readAll()).startsWith("HTTP/1.1 200 ");
        }
    }

    @Test
    void aResponseThatIsNoLargerThanItsRequestIsNeverDropped() {
        Client client =
                new Client().send("PUT /poll HTTP/1.1\r\nContent-Length: " + MIB + "\r\n\r\n" + "x".repeat(MIB));
        try (Charge others = budget.account().open(Charge.Kind.REQUEST)) {
            others.classify(Charge.Work.WRITE);
            others.add(7 * MIB);
            polls.remove().respond(200, Map.of(), new byte[2 * MIB]);
            assertThat(client.readAll()).startsWith("HTTP/1.1 200 ");
        }
    }

    @Test
    void aTrickleIsNoProgressWhileOthersNeedTheMemory() {
        Client trickling = new Client().send(put(2 * MIB));
        assertThat(trickling.pass(7).send("x").readAll()).isEmpty();
        new Client().send(put(MIB));
        for (int i = 0; i < 7; i++) {
            trickling.pass(1).send("x");
        }
        assertThat(trickling.readAll()).startsWith("HTTP/1.1 408 ");
    }

    @Test
    void aHeadIsChargedForEachOfItsHeaders() {
        new Client().send("GET /poll HTTP/1.1\r\n" + "a:\r\n".repeat(900));
        assertThat(budget.used()).isGreaterThan(800L * PartialHead.HEADER_BYTES);
    }

    @Test
    void aRequestThatItsHandlerRetainsStaysChargedAfterItsClientHasLeft() {
        Client client = new Client().send("PUT /poll HTTP/1.1\r\nContent-Length: 100000\r\n\r\n" + "x".repeat(100_000));
        Charge memory = polls.remove().memory();
        memory.retain();
        client.leave();
        assertThat(budget.used()).isGreaterThan(300_000);
        memory.release();
    }

    @Test
    void aSlowBodyThatMakesProgressIsServed() {
        Client client = new Client().send("PUT /bytes?n=1 HTTP/1.1\r\nContent-Length: 3\r\n\r\n");
        client.pass(50).send("a").pass(50).send("b").pass(50).send("c");
        assertThat(client.readAll()).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void aChunkedBodyPastTheLimitIsAnswered413() {
        Client client = new Client().send("PUT /poll HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n");
        client.send(("100000\r\n" + "x".repeat(MIB) + "\r\n").repeat(3));
        assertThat(client.readAll()).startsWith("HTTP/1.1 413 ").contains("Connection: close");
        assertThat(polls).isEmpty();
    }

    @Test
    void aHeadMustArriveWithinAMinuteHoweverItTrickles() {
        Client client = new Client().send("GET /poll HTTP/1.1\r\n");
        assertThat(client.pass(40).send("A: b\r\n").open()).isTrue();
        assertThat(client.pass(22).open()).isFalse();
    }

    @Test
    void anOversizedHeadIsAnswered431() {
        Client client = new Client().send("GET /poll HTTP/1.1\r\nA: " + "b".repeat(MIB) + "\r\n\r\n");
        assertThat(client.readAll()).startsWith("HTTP/1.1 431 ");
    }

    @Test
    void anIdleConnectionIsClosedButALongPollIsNot() {
        Client idle = new Client().send(get(1));
        idle.readAll();
        assertThat(idle.pass(290).open()).isTrue();
        assertThat(idle.pass(12).open()).isFalse();
        assertThat(new Client().send("GET /poll HTTP/1.1\r\n\r\n").pass(3_600).open())
                .isTrue();
    }

    @Test
    void anArrayThatManyResponsesHoldIsCountedOnce() {
        byte[] event = new byte[MIB];
        for (int i = 0; i < 50; i++) {
            new Client().send("GET /poll HTTP/1.1\r\n\r\n");
            polls.remove().stream(200, Map.of()).write(event);
        }
        assertThat(new Client().send(get(MIB / 2)).readAll()).startsWith("HTTP/1.1 200 ");
        assertThat(clients.get(49).readAll()).hasSizeGreaterThan(MIB);
    }

    private static String put(int bytes) {
        return "PUT /bytes?n=1 HTTP/1.1\r\nContent-Length: " + bytes + "\r\n\r\n";
    }

    private static String get(int bytes) {
        return "GET /bytes?n=" + bytes + " HTTP/1.1\r\nHost: x\r\n\r\n";
    }

    /** The other end of a socket without buffers: a write is complete when the client has read it. */
    private final class Client extends ChannelDuplexHandler {
        private record Write(String text, ChannelPromise promise) {}

        private final Queue<Write> unread = new ArrayDeque<>();
        private final EmbeddedChannel channel = new EmbeddedChannel();

        Client() {
            channel.freezeTime();
            channel.pipeline().addLast(this);
            new HttpPipeline(new HttpSite("client", paths, AccessRules.PEERS, limits, new HttpDate(() -> 0), shared))
                    .addHttp1(channel.pipeline(), null);
            clients.add(this);
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            ByteBuf bytes = (ByteBuf) message;
            unread.add(new Write(bytes.toString(US_ASCII), promise));
            bytes.release();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            while (!unread.isEmpty()) {
                unread.remove().promise.tryFailure(new ClosedChannelException());
            }
            ctx.fireChannelInactive();
        }

        Client send(String text) {
            for (int at = 0; at < text.length() && open(); at += 64 << 10) {
                String read = text.substring(at, Math.min(text.length(), at + (64 << 10)));
                channel.writeInbound(Unpooled.copiedBuffer(read, US_ASCII));
            }
            return this;
        }

        Client pass(int seconds) {
            for (int i = 0; i < seconds; i++) {
                channel.advanceTimeBy(1, TimeUnit.SECONDS);
                channel.runPendingTasks();
            }
            return this;
        }

        String read(int writes) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < writes && !unread.isEmpty(); i++) {
                Write write = unread.remove();
                text.append(write.text);
                write.promise.trySuccess();
                channel.runPendingTasks();
            }
            return text.toString();
        }

        String readAll() {
            return read(Integer.MAX_VALUE);
        }

        boolean open() {
            return channel.isOpen();
        }

        void leave() {
            if (open()) {
                var unused = channel.pipeline().firstContext().close();
            }
            channel.runPendingTasks();
        }
    }
}
