package dev.quoin.server.access.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.SerialExecutor;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.fixture.FutureReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RefusalPacerTest {
    private final Queue<Runnable> pauses = new ArrayDeque<>();
    private final List<String> answered = new ArrayList<>();
    private final RefusalPacer pacer = new RefusalPacer(pauses::add);

    @Test
    void aUserGetsOneRefusalForEachPauseAndDelaysNoOther() {
        List.of("a1", "a2", "a3", "b1").forEach(this::refuse);
        assertThat(answered).containsExactly("a1", "b1");

        pauses.remove().run();
        assertThat(answered).containsExactly("a1", "b1", "a2");

        while (!pauses.isEmpty()) {
            pauses.remove().run();
        }
        refuse("a4");
        assertThat(answered).containsExactly("a1", "b1", "a2", "a3", "a4");
    }

    @Test
    void answersAtOnceBeyondItsBoundAndWhenClosed() {
        for (int i = 0; i <= RefusalPacer.USER_HELD_MAX + 1; i++) {
            refuse("a" + i);
        }
        assertThat(answered).containsExactly("a0", "a" + (RefusalPacer.USER_HELD_MAX + 1));

        pacer.close();
        pauses.remove().run();
        List.of("a-late", "a-later").forEach(this::refuse);
        assertThat(answered).hasSize(RefusalPacer.USER_HELD_MAX + 4).doesNotHaveDuplicates();
    }

    @Test
    void aFilterThatRefusesAsExhaustedBeginsAPause() {
        CompletableFuture<Long> pause = new CompletableFuture<>();
        ThreadExecutors threads = new ThreadExecutors();
        MemberExecutors executors = new MemberExecutors() {
            @Override
            public SerialExecutor serial(String name, Runnable afterBurst) {
                return threads.serial(name, afterBurst);
            }

            @Override
            public Pool pool(String name, int count, int waitingMax) {
                return threads.pool(name, count, waitingMax);
            }

            @Override
            public Timer timer(String name) {
                return new Timer() {
                    @Override
                    public void every(long millis, Runnable task) {}

                    @Override
                    public void after(long millis, Runnable task) {
                        pause.complete(millis);
                    }

                    @Override
                    public void close() {}
                };
            }
        };
        RequestFilter full = request -> {
            throw MemberException.exhausted("full");
        };
        Map<String, Long> service = Map.of("service.id", 1L, "service.bundleid", 1L);
        try (FilterChain chain = new FilterChain(executors)) {
            chain.put(full, service);
            FutureReply<String> reply = new FutureReply<>();
            chain.check(
                    new ClientRequest("Put", PutRequest.getDefaultInstance(), "a", false, 0),
                    reply,
                    () -> reply.done(""));

            assertThatThrownBy(reply::join).hasMessageEndingWith("full");
            assertThat(pause).isCompletedWithValue(RefusalPacer.PAUSE_MILLIS);
            chain.remove(service);
        }
    }

    private void refuse(String name) {
        pacer.refuse(name.substring(0, 1), () -> answered.add(name));
    }
}
