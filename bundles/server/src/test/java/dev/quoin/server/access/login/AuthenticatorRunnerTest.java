package dev.quoin.server.access.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.CarelessException;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.SerialExecutor;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.fixture.ManualExecutors;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuthenticatorRunnerTest {
    private final ManualExecutors time = new ManualExecutors(new ManualClock());
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final AtomicInteger entered = new AtomicInteger();

    private final MemberExecutors threadsWithManualTime = new MemberExecutors() {
        @Override
        public SerialExecutor serial(String name, Runnable afterBurst) {
            return time.serial(name, afterBurst);
        }

        @Override
        public Pool pool(String name, int threads, int waitingMax) {
            return new ThreadExecutors().pool(name, threads, waitingMax);
        }

        @Override
        public Timer timer(String name) {
            return time.timer(name);
        }
    };

    private final Authenticator hanging = new Authenticator() {
        @Override
        public Optional<Authentication> checkToken(String token) {
            entered.incrementAndGet();
            released.join();
            return Optional.of(new Authentication("alice", Instant.MAX));
        }
    };

    @Test
    void anExceptionThatCannotBePrintedFailsItsCallAtOnce() {
        Authenticator throwing = new Authenticator() {
            @Override
            public Optional<Authentication> checkToken(String token) {
                throw CarelessException.raise();
            }
        };
        try (AuthenticatorRunner runner = new AuthenticatorRunner(throwing, "a", 1, threadsWithManualTime)) {
            assertThat(runner.ask(new Credentials(null, "token")))
                    .failsWithin(Await.LIMIT)
                    .withThrowableThat()
                    .withMessageContaining("failed; see the member's log");
        }
    }

    @Test
    void whileAllThreadsHangCallsFailAtOnceAndLaterSucceedAgain() {
        Credentials token = new Credentials(null, "token");
        try (AuthenticatorRunner runner = new AuthenticatorRunner(hanging, "a", 1, threadsWithManualTime)) {
            List<CompletableFuture<Optional<Grant>>> calls = Stream.generate(() -> runner.ask(token))
                    .limit(AuthenticatorRunner.THREADS + AuthenticatorRunner.WAITING_MAX)
                    .toList();
            Await.until("all threads", () -> entered.get() == AuthenticatorRunner.THREADS);
            assertThat(calls).noneMatch(CompletableFuture::isDone);
            assertThatThrownBy(runner.ask(token)::join)
                    .hasMessageContaining("too many requests wait for authenticators");

            time.pass(Duration.ofSeconds(6));
            assertThat(calls).allMatch(CompletableFuture::isCompletedExceptionally);
            assertThat(runner.calls.failures()).as("the calls that it has seen").isEqualTo(AuthenticatorRunner.THREADS);
            assertThatThrownBy(runner.ask(token)::join).hasMessageContaining("did not answer in time");

            released.complete(true);
            Await.until(
                    "an answer",
                    () -> runner.ask(token)
                            .exceptionally(failure -> Optional.empty())
                            .join()
                            .isPresent());
        }
    }
}
