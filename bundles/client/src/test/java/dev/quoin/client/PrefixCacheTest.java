package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.CallRelay;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PrefixCacheTest extends EtcdFixture {
    private final BlockingQueue<CacheEvent> events = new LinkedBlockingQueue<>();

    private PrefixCache.Builder cache() {
        return client.cache("c/").onChange(events::add).onFailure(failures::add);
    }

    private static PrefixCache loaded(PrefixCache.Builder builder) throws Exception {
        PrefixCache cache = builder.start();
        cache.awaitRevision(1, LONG);
        return cache;
    }

    private void expect(String... next) throws InterruptedException {
        for (String expected : next) {
            CacheEvent event = events.take();
            assertThat(event.type() + " " + event.key() + (event.isMerged() ? " merged" : ""))
                    .isEqualTo(expected);
        }
    }

    @Test
    void deliversEachChangeOfAnOutageAndTheDifferenceAfterACompaction() throws Exception {
        put("c/a", "1");
        PrefixCache cache = loaded(cache());
        relay.cut();
        put("c/b", "1");
        put("c/b", "2");
        direct.delete("c/b").join();
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(cache.isFollowing()).isFalse();
        assertThat(cache.get("c/a")).isPresent();
        relay.restore();
        expect("CREATED c/a merged", "CREATED c/b", "UPDATED c/b", "DELETED c/b");
        relay.cut();
        direct.delete("c/a").join();
        put("c/c", "1");
        compact();
        relay.restore();
        expect("DELETED c/a merged", "CREATED c/c merged");
    }

    @Test
    void noticesARestoredStoreThatHasPassedItsRevision() throws Exception {
        put("c/a", "old");
        PrefixCache cache = loaded(cache());
        wipe();
        long revision = put("c/a", "new");
        while (revision <= cache.revision()) {
            revision = put("other", "");
        }
        relay.restore();
        cache.awaitRevision(revision, LONG);
        assertThat(cache.entries()).isEqualTo(stored("c/"));
    }

    @Test
    void reachesRevisionsInsideAndOutsideItsPrefixButNoneInTheFuture() throws Exception {
        PrefixCache cache = loaded(cache());
        cache.awaitRevision(put("c/a", "1"), LONG);
        assertThat(cache.size()).isOne();
        long outside = put("other", "");
        assertThat(cache.reached(outside).join()).isEqualTo(outside);
        CompletableFuture<Long> future = cache.reached(outside + 1000);
        assertThatThrownBy(() -> cache.awaitRevision(outside + 1000, Duration.ofMillis(200)))
                .hasMessageContaining("has not reached");
        cache.close();
        assertThat(ScriptedMember.failure(future)).isEqualTo(Status.Code.CANCELLED);
    }

    @Test
    void givesNoAnswerThatItCannotKnow() {
        relay.hang();
        PrefixCache cache = cache().start();
        assertThatThrownBy(() -> cache.get("c/a")).hasMessageContaining("not loaded");
        assertThatThrownBy(() -> cache.get("a")).hasMessageContaining("with its prefix");
        assertThatThrownBy(() -> cache.awaitLoaded(Duration.ZERO)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void keepsItsContentPastItsLimitAndRecovers() throws Exception {
        put("c/a", "");
        PrefixCache cache = loaded(cache().maxKeys(1));
        assertThat(ScriptedMember.failure(cache.reached(put("c/b", "")))).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(failures.take().getDescription()).contains("maxKeys");
        assertThat(cache.get("c/b")).isEmpty();
        direct.delete("c/a").join();
        expect("CREATED c/a merged", "DELETED c/a merged", "CREATED c/b merged");
    }

    @Test
    void aListenerThatBlocksAndThrowsDelaysNoLookUpAndEndsWithTheLastValue() throws Exception {
        client.store.connection.settings.backlogBytes = 100;
        CompletableFuture<Void> returns = new CompletableFuture<>();
        PrefixCache cache = loaded(cache().onChange(event -> {
            returns.join();
            events.add(event);
            throw new StackOverflowError();
        }));
        for (int i = 0; i < 20; i++) {
            cache.awaitRevision(put("c/a", "" + i), LONG);
        }
        assertThat(failures.take().getDescription()).contains("too slow");
        returns.complete(null);
        CacheEvent event = events.take();
        while (!event.isMerged()) {
            CacheEvent next = events.take();
            assertThat(next.previous()).isEqualTo(event.current());
            event = next;
        }
        assertThat(event.current()).isEqualTo(cache.get("c/a"));
        assertThat(failures.take().getCause()).isInstanceOf(StackOverflowError.class);
    }

    @Test
    void loadsItsPagesAtOneRevision() throws Exception {
        IntStream.range(100, 700)
                .mapToObj(i -> direct.put("c/" + i, ""))
                .toList()
                .forEach(CompletableFuture::join);
        PrefixCache cache = holdingFirst(request ->
                        request instanceof RangeRequest range && range.getKey().size() > 2)
                .cache("c/")
                .start();
        var secondPage = held.take();
        direct.delete("c/100").join();
        long revision = put("c/699", "new");
        secondPage.pass();
        cache.awaitRevision(revision, LONG);
        assertThat(cache.entries()).isEqualTo(stored("c/"));
    }

    /** Before 3.5.16, etcd accepts a watch from that revision, and leaves the deletion out. */
    @Test
    void findsADeletionWhoseOwnRevisionWasCompactedBeforeItsWatchBegan() throws Exception {
        put("c/a", "1");
        PrefixCache cache = holdingFirst(RangeRequest.class::isInstance)
                .cache("c/")
                .onFailure(failures::add)
                .start();
        var listing = held.take();
        listing.send().join();
        long deletion = direct.delete("c/a").join().getHeader().getRevision();
        direct.call(
                        KVGrpc.getCompactMethod(),
                        CompactionRequest.newBuilder()
                                .setRevision(deletion)
                                .setPhysical(true)
                                .build())
                .join();
        listing.reply();
        cache.awaitRevision(put("c/b", "1"), LONG);
        assertThat(cache.entries()).isEqualTo(stored("c/"));
    }

    @Test
    void takesNothingOfAChangeThatExceedsItsBytes() throws Exception {
        put("c/a", "small");
        PrefixCache cache = loaded(cache().maxBytes(100));
        var before = stored("c/");
        assertThat(ScriptedMember.failure(cache.reached(put("c/a", "x".repeat(100)))))
                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(cache.entries()).isEqualTo(before);
    }

    @Test
    void reachesNoRevisionWhoseDeletionOrUpdateIsStillOnItsWay() throws Exception {
        put("c/a", "");
        put("c/b", "");
        for (boolean deletes : List.of(true, false)) {
            Semaphore comparisons = new Semaphore(0);
            // The watch takes the relay, and the reads pass it by.
            Client view = direct.intercept(new ClientInterceptor() {
                @Override
                public <Q, R> ClientCall<Q, R> interceptCall(
                        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                    comparisons.release(method.equals(KVGrpc.getTxnMethod()) ? 1 : 0);
                    return (method.equals(WatchGrpc.getWatchMethod()) ? client.channel() : next)
                            .newCall(method, options);
                }
            });
            PrefixCache cache = loaded(view.cache("c/"));
            relay.hang();
            CompletableFuture<Long> reached = cache.reached(
                    deletes ? direct.delete("c/a").join().getHeader().getRevision() : put("c/b", "new"));
            Await.until("a second comparison", () -> comparisons.availablePermits() > 1 || reached.isDone());
            assertThat(reached).isNotDone();
            relay.restore();
            reached.join();
            assertThat(cache.entries()).isEqualTo(stored("c/"));
        }
    }

    @Test
    void stopsFollowingWhenItsRegularReadFails() throws Exception {
        client.store.connection.settings.checkInterval = Duration.ofMillis(20);
        AtomicBoolean away = new AtomicBoolean();
        PrefixCache cache = client.intercept(new CallRelay(call -> away.get() && held.add(call)))
                .cache("c/")
                .onFailure(failures::add)
                .start();
        Await.until("the watch", cache::isFollowing);
        away.set(true);
        Await.until("the report", () -> {
            held.forEach(call -> call.fail(Status.UNAVAILABLE));
            return !failures.isEmpty();
        });
        assertThat(failures.take().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(cache.isFollowing()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED"})
    void asksForASmallerPageButPassesARefusalOn(Status.Code tooLarge) throws Exception {
        var loaded = client.intercept(new CallRelay(held::add))
                .cache("c/")
                .onFailure(failures::add)
                .start()
                .loaded();
        var first = held.take();
        first.fail(tooLarge.toStatus());
        var second = held.take();
        assertThat(((RangeRequest) second.message()).getLimit())
                .isLessThan(((RangeRequest) first.message()).getLimit());
        second.fail(Status.PERMISSION_DENIED);
        assertThat(ScriptedMember.failure(loaded)).isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    @Test
    void aWaitThatBeginsAfterTheCloseFails() throws Exception {
        PrefixCache cache = loaded(cache());
        cache.close();
        assertThat(ScriptedMember.failure(cache.reached(1))).isEqualTo(Status.Code.CANCELLED);
    }

    @Test
    void aSlowListenerGetsANewKeyThatStaysAndNoneThatHasGone() throws Exception {
        client.store.connection.settings.backlogBytes = 0;
        CompletableFuture<Void> returns = new CompletableFuture<>();
        put("c/a", "");
        PrefixCache cache = loaded(cache().onChange(event -> {
            events.add(event);
            returns.join();
        }));
        expect("CREATED c/a merged");
        put("c/gone", "");
        direct.delete("c/gone").join();
        put("c/stays", "1");
        cache.awaitRevision(put("c/stays", "2"), LONG);
        returns.complete(null);
        expect("CREATED c/stays merged");
    }
}
