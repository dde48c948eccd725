package dev.quoin.proxy.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.itests.support.CallRelay;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.StallRelay;
import dev.quoin.itests.support.TcpRelay;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchProgressRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.Event;
import io.grpc.ClientInterceptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
@Tag("ci")
final class WatchProxyTest {
    private static final int WATCHERS = 300;

    private static Server etcd;
    private static Client direct;
    private static RunningProxy proxy;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        etcd = RunningProxy.member(directory);
        direct = RunningProxy.direct(etcd);
        proxy = RunningProxy.of(etcd, "", "");
    }

    @AfterAll
    static void stop() throws IOException {
        proxy.close();
        direct.close();
        etcd.close();
    }

    private static WatchCreateRequest.Builder of(String key) {
        return WatchCreateRequest.newBuilder().setKey(Keys.of(key));
    }

    private static long put(String key, String value) {
        return direct.put(key, value).join().getHeader().getRevision();
    }

    private static void awaitWatchesAtTheMember(int count) {
        awaitMetric("etcd_debugging_mvcc_watcher_total " + count);
    }

    private static void awaitMetric(String line) {
        await().forever().until(() -> {
            try (InputStream page =
                    URI.create(etcd.endpoint() + "/metrics").toURL().openStream()) {
                return new String(page.readAllBytes(), UTF_8).contains("\n" + line + "\n");
            }
        });
    }

    @Test
    void manyWatchersOfOneKeyMakeOneWatch() throws Exception {
        try (RawWatch stream = new RawWatch(proxy.client);
                RawWatch late = new RawWatch(proxy.client)) {
            long first = put("one", "old");
            for (int i = 0; i < WATCHERS; i++) {
                assertThat(stream.create(of("one")).getWatchId()).isEqualTo(i);
            }
            awaitWatchesAtTheMember(1);
            late.create(of("one").setStartRevision(first));
            assertThat(late.revisions(1)).containsExactly(first);
            long revision = put("one", "new");
            assertThat(stream.revisions(WATCHERS)).hasSize(WATCHERS).containsOnly(revision);
            assertThat(late.revisions(1)).containsExactly(revision);
            awaitWatchesAtTheMember(1);
        }
        awaitWatchesAtTheMember(0);
    }

    @Test
    @Tag("long")
    void watchesLeaveAMemberThatAppliesNothing() throws Exception {
        AtomicInteger connections = new AtomicInteger();
        var options = RunningProxy.options(false, Duration.ZERO);
        try (StallRelay member = new StallRelay(etcd.clientPort());
                TcpRelay balancer =
                        new TcpRelay(() -> connections.getAndIncrement() == 0 ? member.port() : etcd.clientPort());
                RunningProxy balanced = new RunningProxy(etcd, options, cluster -> {
                    cluster.setEndpoints(List.of(balancer.url()));
                    return cluster;
                });
                Client withoutProbes = balanced.builder()
                        .keepAlive(Duration.ZERO, Duration.ZERO, false)
                        .build();
                RawWatch stream = new RawWatch(withoutProbes)) {
            stream.create(of("stalled"));
            long before = put("stalled", "1");
            assertThat(stream.revisions(1)).containsExactly(before);
            member.stall();
            long during = put("stalled", "2");
            assertThat(stream.revisions(1)).containsExactly(during);
        }
    }

    @Test
    void manyRangesShareOneStreamAndAllResume() throws Exception {
        try (RawWatch stream = new RawWatch(proxy.client)) {
            for (int i = 0; i < 60; i++) {
                stream.create(of("range" + i));
            }
            awaitWatchesAtTheMember(60);
            awaitMetric("etcd_debugging_mvcc_watch_stream_total 1");
            proxy.relay.cut();
            Map<Long, Long> written = new HashMap<>();
            for (long id = 0; id < 60; id += 2) {
                written.put(id, put("range" + id, "while dead"));
            }
            proxy.relay.restore();
            while (!written.isEmpty()) {
                WatchResponse response = stream.take();
                assertThat(response.getEventsList())
                        .extracting(event -> event.getKv().getModRevision())
                        .containsExactly(written.remove(response.getWatchId()));
            }
            awaitWatchesAtTheMember(60);
        }
        awaitMetric("etcd_debugging_mvcc_watch_stream_total 0");
    }

    @Test
    void before35ANegativeStartRevisionGetsNoPastEvents(@TempDir Path directory) throws Exception {
        Services.Options before35 = RunningProxy.options(true, Duration.ZERO);
        // A member of its own: after a compaction such a watch is canceled.
        try (Server member = RunningProxy.member(directory);
                RunningProxy old = new RunningProxy(member, before35);
                RawWatch stream = new RawWatch(old.client)) {
            old.client.put("negative", "past").join();
            assertThat(stream.create(of("negative").setStartRevision(-1)).getCanceled())
                    .isFalse();
            long revision = old.client.put("negative", "new").join().getHeader().getRevision();
            assertThat(stream.revisions(1)).containsExactly(revision);
        }
    }

    @Test
    void aWatchFromTheFutureWaitsAndSilencesNoOtherClient() throws Exception {
        try (RawWatch future = new RawWatch(proxy.client);
                RawWatch other = new RawWatch(proxy.client)) {
            long now = put("future", "0");
            future.create(of("future").setStartRevision(now + 3));
            other.create(of("other"));
            other.send(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
            assertThat(other.take().getHeader().getRevision()).isEqualTo(now);
            for (int i = 1; i <= 4; i++) {
                put("future", "" + i);
            }
            assertThat(future.revisions(2)).containsExactly(now + 3, now + 4);
        }
    }

    @Test
    void aMemberThatDiesOrHangsCostsNoEvent() throws Exception {
        try (RawWatch stream = new RawWatch(proxy.client)) {
            stream.create(of("fault"));
            List<Long> written = new ArrayList<>(List.of(put("fault", "before")));
            proxy.relay.cut();
            written.add(put("fault", "while dead"));
            proxy.relay.restore();
            assertThat(stream.revisions(2)).isEqualTo(written);
            proxy.relay.hang();
            written = List.of(put("fault", "while hung"), put("fault", "still hung"));
            proxy.relay.cut();
            proxy.relay.restore();
            assertThat(stream.revisions(2)).isEqualTo(written);
        }
    }

    @Test
    void aClientThatReadsNothingIsDetachedAndLosesNothing() throws Exception {
        try (Client own = proxy.builder().build();
                RawWatch slow = new RawWatch(own)) {
            slow.create(of("slow"));
            List<Long> written = new ArrayList<>();
            try (RawWatch fast = new RawWatch(proxy.client)) {
                fast.create(of("slow"));
                for (int i = 0; i < 64; i++) {
                    written.add(put("slow", "x".repeat(256 << 10)));
                    assertThat(fast.revisions(1)).containsExactly(written.get(i));
                }
            }
            // The proxy holds no watch for the slow client now, so it queues nothing more.
            awaitWatchesAtTheMember(0);
            assertThat(slow.revisions(written.size())).isEqualTo(written);
        }
    }

    @Test
    void reportsCompactionAndProgress() throws Exception {
        try (RawWatch stream = new RawWatch(proxy.client)) {
            put("old", "1");
            long revision = put("old", "2");
            direct.call(
                            KVGrpc.getCompactMethod(),
                            CompactionRequest.newBuilder().setRevision(revision).build())
                    .join();
            stream.create(of("old").setStartRevision(revision - 1));
            assertThat(stream.take().getCompactRevision()).isEqualTo(revision);
            stream.create(of("quiet"));
            stream.create(of("quiet too"));
            long newest = put("elsewhere", "1");
            stream.send(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
            WatchResponse progress = stream.take();
            assertThat(List.of(progress.getWatchId(), progress.getHeader().getRevision()))
                    .containsExactly(-1L, newest);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PERMISSION_DENIED", "RESOURCE_EXHAUSTED"})
    void aRefusedStreamEndsItsWatchersAndTheNextWatcherIsServed(Status.Code code) throws Exception {
        Services.Options options = RunningProxy.options(false, Duration.ZERO);
        ClientInterceptor refusal = new RefusedWatch(code.toStatus().withDescription("injected"));
        try (RunningProxy refused = new RunningProxy(etcd, options, cluster -> cluster.intercept(refusal));
                RawWatch first = new RawWatch(refused.client);
                RawWatch second = new RawWatch(refused.client)) {
            first.create(of("refused"));
            if (code == Status.Code.PERMISSION_DENIED) {
                assertThat(first.take().getCancelReason()).isEqualTo("injected");
            } else {
                assertThatThrownBy(first::take).hasMessageContainingAll("UNAVAILABLE", "injected");
            }
            second.create(of("refused"));
            long revision = put("refused", "v");
            assertThat(second.revisions(1)).containsExactly(revision);
        }
    }

    @Test
    void aRefusalNamesNoOutdatedRevision() throws Exception {
        Services.Options options = RunningProxy.options(false, Duration.ZERO);
        CallRelay refusal = new CallRelay(call -> {
            boolean denied =
                    call.message() instanceof RangeRequest read && read.getKey().equals(Keys.of("denied"));
            if (denied) {
                call.fail(Status.PERMISSION_DENIED);
            }
            return denied;
        });
        try (RunningProxy refusing = new RunningProxy(etcd, options, cluster -> cluster.intercept(refusal));
                RawWatch stream = new RawWatch(refusing.client)) {
            assertThat(stream.create(of("allowed")).getHeader().getRevision()).isPositive();
            WatchResponse refused = stream.create(of("denied"));
            assertThat(refused.getCanceled()).isTrue();
            assertThat(refused.getHeader().getRevision()).isZero();
        }
    }

    @Test
    void aRefusalForLackOfMemoryNamesNoOutdatedRevision() throws Exception {
        try (RunningProxy small = RunningProxy.of(etcd, "", "")) {
            small.memory = () -> new MemoryBudget(1 << 20).account().open(Charge.Kind.REQUEST);
            try (RawWatch stream = new RawWatch(small.client)) {
                assertThat(stream.create(of("fits")).getHeader().getRevision()).isPositive();
                WatchResponse refused = stream.create(of("k".repeat(2 << 20)));
                assertThat(refused.getCanceled()).isTrue();
                assertThat(refused.getHeader().getRevision()).isZero();
            }
        }
    }

    /** The oracle is the member itself: watchers join at random revisions with random options, while writes go on. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void eachWatcherSeesWhatTheMemberWouldSend(long seed) throws Exception {
        Random random = new Random(seed);
        String prefix = "random" + seed + "/";
        long first = put(prefix + "first", "");
        Map<RawWatch, WatchCreateRequest.Builder> watchers = new LinkedHashMap<>();
        for (int step = 0; step < 100; step++) {
            String key = prefix + random.nextInt(3);
            long revision = random.nextBoolean()
                    ? put(key, "v" + step)
                    : direct.delete(key).join().getHeader().getRevision();
            if (random.nextInt(6) == 0) {
                WatchCreateRequest.Builder request = Keys.watchOfPrefix(Keys.of(prefix))
                        .setPrevKv(random.nextBoolean())
                        .setStartRevision(random.nextBoolean() ? 0 : random.nextLong(first, revision + 2));
                if (random.nextBoolean()) {
                    request.addFilters(WatchCreateRequest.FilterType.NODELETE);
                }
                RawWatch stream = new RawWatch(proxy.client);
                assertThat(stream.create(request).getHeader().getRevision()).isEqualTo(revision);
                watchers.put(
                        stream, request.getStartRevision() == 0 ? request.setStartRevision(revision + 1) : request);
            }
        }
        long last = put(prefix + "last", "");
        for (var watcher : watchers.entrySet()) {
            try (RawWatch oracle = new RawWatch(direct);
                    RawWatch stream = watcher.getKey()) {
                oracle.create(watcher.getValue());
                assertThat(eventsUpTo(stream, last)).isEqualTo(eventsUpTo(oracle, last));
            }
        }
    }

    private static List<Event> eventsUpTo(RawWatch stream, long revision) throws InterruptedException {
        List<Event> events = new ArrayList<>();
        while (events.isEmpty() || events.get(events.size() - 1).getKv().getModRevision() < revision) {
            events.addAll(stream.take().getEventsList());
        }
        return events;
    }
}
