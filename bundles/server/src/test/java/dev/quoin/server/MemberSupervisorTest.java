package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.env.Disk;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

@Timeout(60)
final class MemberSupervisorTest {
    private static final MemberOptions OPTIONS = Flags.options(Map.of("data$_$dir", "nowhere"));

    /** Every opening arrives at the log or the disk first, and fails there once it is let go. */
    private final Semaphore arrived = new Semaphore(0);

    private final CountDownLatch letGo = new CountDownLatch(1);

    private final MemberDependencies dependencies = new MemberDependencies(
            null,
            slow(WriteAheadLogs.class),
            null,
            null,
            null,
            null,
            null,
            slow(Disk.class),
            null,
            null,
            null,
            null,
            null,
            null);

    private <T> T slow(Class<T> type) {
        return proxy(type, method -> {
            arrived.release();
            letGo.await();
            throw new IOException("no disk");
        });
    }

    @Test
    void aCloseDoesNotWaitForAnOpeningLongerThanItMayAndTheNextRunWaitsForItsEnd() throws Exception {
        MemberSupervisor first = run();
        first.start(new NoService());
        assertThat(arrived.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
        first.close(NextMember.NONE, 200);

        MemberSupervisor second = run();
        second.start(new NoService());
        assertThat(arrived.tryAcquire(300, TimeUnit.MILLISECONDS))
                .as("two runs at one directory")
                .isFalse();
        letGo.countDown();
        assertThat(arrived.tryAcquire(30, TimeUnit.SECONDS))
                .as("the second run")
                .isTrue();
        second.close(NextMember.NONE, 200);
    }

    @Test
    void aRunThatIsClosedBeforeItsTurnOpensNothing() throws Exception {
        MemberSupervisor first = run();
        MemberSupervisor second = run();
        first.start(new NoService());
        assertThat(arrived.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
        second.start(new NoService());
        second.close(NextMember.NONE, 200);
        letGo.countDown();
        first.close(NextMember.NONE, 200);
        assertThat(arrived.tryAcquire(300, TimeUnit.MILLISECONDS)).isFalse();
    }

    @Test
    void theDirectoryIsOpenedOnlyWhenAllBundlesHaveStarted() throws Exception {
        Semaphore asked = new Semaphore(0);
        AtomicBoolean started = new AtomicBoolean();
        MemberSupervisor supervisor = run(role -> {
            asked.release();
            return started.get();
        });
        letGo.countDown();
        supervisor.start(new NoService());
        assertThat(asked.tryAcquire(3, 30, TimeUnit.SECONDS)).isTrue();
        assertThat(arrived.availablePermits()).isZero();
        started.set(true);
        assertThat(arrived.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
        supervisor.close(NextMember.NONE, 30_000);
    }

    @Test
    void aForceBeginsOnlyWhenThePortsAreOpen() throws Exception {
        Semaphore asked = new Semaphore(0);
        AtomicBoolean open = new AtomicBoolean();
        MemberOptions forced = Flags.options(Map.of("data$_$dir", "nowhere", "force$_$new$_$cluster", true));
        MemberSupervisor supervisor = run(forced, role -> {
            if (!role.equals(ServiceRoles.PORTS_OPEN)) {
                return true;
            }
            asked.release();
            return open.get();
        });
        letGo.countDown();
        supervisor.start(new NoService());
        assertThat(asked.tryAcquire(3, 30, TimeUnit.SECONDS)).isTrue();
        assertThat(arrived.availablePermits()).isZero();
        open.set(true);
        assertThat(arrived.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
        supervisor.close(NextMember.NONE, 30_000);
    }

    @Test
    void thePortsOfAnEndpointThatAStoppingFrameworkHasRemovedDoNotCountAsOpen() {
        AtomicInteger state = new AtomicInteger(Bundle.ACTIVE);
        Bundle framework = proxy(Bundle.class, method -> state.get());
        BundleContext context =
                proxy(BundleContext.class, method -> method.equals("getBundle") ? framework : List.of());
        assertThat(StartConditions.isMet(context, ServiceRoles.PORTS_OPEN)).isTrue();
        state.set(Bundle.STOPPING);
        assertThat(StartConditions.isMet(context, ServiceRoles.PORTS_OPEN)).isFalse();
    }

    private MemberSupervisor run() {
        return run(role -> true);
    }

    private MemberSupervisor run(Predicate<String> met) {
        return run(OPTIONS, met);
    }

    private MemberSupervisor run(MemberOptions options, Predicate<String> met) {
        BundleContext context = proxy(BundleContext.class, method -> List.of());
        return new MemberSupervisor(options, dependencies, new FrameworkNotifier(context), new StartConditions(met));
    }

    /** What a proxy answers to every call. */
    private interface Result {
        Object to(String method) throws Throwable;
    }

    private static <T> T proxy(Class<T> type, Result answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answer.to(method.getName())));
    }
}
