package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.Rafts;
import dev.quoin.backend.MemoryBackends;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.itests.support.Await;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.SerialExecutor;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.WiredPeers;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three whole members whose timers stand still, so that Raft's time passes only where they hurry it. */
@Timeout(60)
final class FirstElectionTest {

    private static final String CLUSTER = "a=http://a:1,b=http://b:1,c=http://c:1";

    private final WiredPeers network = new WiredPeers(new SystemClock());
    private final ManualExecutors timers = new ManualExecutors(new ManualClock());
    private final AtomicInteger ticks = new AtomicInteger();
    private final List<EtcdServer> members = new ArrayList<>();

    @AfterEach
    void closeAll() {
        members.forEach(EtcdServer::close);
    }

    @ParameterizedTest
    @CsvSource({"true, 8", "false, 0"})
    void comesSoonerByEightOfTenTicksUnlessThatIsSwitchedOff(boolean advance, int ticksEach) throws Exception {
        for (String name : List.of("a", "b", "c")) {
            members.add(start(name, advance));
        }
        for (EtcdServer member : members) {
            Await.until("two active peers", () -> member.peers().active() >= 2);
        }
        timers.pass(Duration.ZERO);
        for (EtcdServer member : members) {
            settle(member);
        }
        assertThat(ticks).hasValue(members.size() * ticksEach);
    }

    /** Waits until Raft's thread has done what it was asked so far. */
    private static void settle(EtcdServer member) throws InterruptedException {
        CountDownLatch asked = new CountDownLatch(1);
        member.loop().inspect(raft -> asked.countDown());
        asked.await();
    }

    private EtcdServer start(String name, boolean advance) throws Exception {
        Map<String, Object> settings = WiredMember.settings(name, CLUSTER);
        settings.put("initial$_$election$_$tick$_$advance", advance);
        CrashableDisk disk = new CrashableDisk();
        MemberDependencies usual =
                WiredMember.dependencies(disk, network, MemoryBackends.on(disk), new RecordingMeters());
        MemberDependencies dependencies = new MemberDependencies(
                counted(Rafts.class, usual.rafts()),
                usual.logs(),
                usual.snapshots(),
                usual.images(),
                usual.backend(),
                usual.keyValues(),
                usual.v2stores(),
                usual.disk(),
                usual.clock(),
                usual.meters(),
                usual.peers(),
                new StandingTimers(new ThreadExecutors(), timers),
                usual.random(),
                null);
        EtcdServer member =
                ServerLifecycle.open(Flags.options(settings), dependencies, new Witness(), () -> false, null);
        member.start();
        return member;
    }

    /** The same, with the ticks counted of every Raft that it is or makes. */
    private <T> T counted(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("tick")) {
                        ticks.incrementAndGet();
                    }
                    Object result = method.invoke(target, arguments);
                    return result instanceof Raft raft ? counted(Raft.class, raft) : result;
                }));
    }

    private static final class Witness implements MemberEvents.Observer {

        @Override
        public void ready() {
            throw new AssertionError("without time nobody is elected");
        }

        @Override
        public void fatal(Throwable cause) {
            throw new AssertionError(cause);
        }
    }

    /** Work goes on by itself; time does not. */
    private record StandingTimers(MemberExecutors work, MemberExecutors time) implements MemberExecutors {

        @Override
        public SerialExecutor serial(String name, Runnable afterBurst) {
            return work.serial(name, afterBurst);
        }

        @Override
        public Pool pool(String name, int threads, int waitingMax) {
            return work.pool(name, threads, waitingMax);
        }

        @Override
        public Timer timer(String name) {
            return time.timer(name);
        }
    }
}
