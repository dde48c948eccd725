package dev.quoin.server.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.ScrubSettings;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FakePeers;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.proposal.Workers;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScrubTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final int ROUND_STEPS_MAX = 1_000;

    private final ManualClock clock = new ManualClock();
    private final RecordingMeters meters = new RecordingMeters();
    private final ScriptedLoop scripted = new ScriptedLoop();
    private final CrashableDisk disk = new CrashableDisk();
    private KeyValueState state;
    private Fencing fencing;
    private final FakePeers peers = new FakePeers();
    private Scrub scrub;
    private volatile boolean unreadable;
    private volatile boolean malformed;

    @BeforeEach
    void build() throws Exception {
        DataDirectory directory = DataDirectory.of(Path.of("/m"), "");
        disk.createDirectories(directory.snap());
        state = new KeyValueState(clock);
        for (int i = 0; i < 50; i++) {
            state.put("k" + i % 20, "value " + i);
        }
        StoreTxn lease = state.store.begin();
        lease.put(Bucket.LEASE, new byte[8], new byte[100]);
        lease.end();
        Workers workers = new Workers(new ManualExecutors(clock));
        peers.answers("http://p:2", 200, "");
        peers.answers("http://p:3", 200, "");
        Conditions conditions = new FakeMembers().voters(1, 2, 3).conditions(peers);
        fencing = new Fencing(new StateFile(directory, disk), workers, meters, conditions, true, () -> {}, () -> "");
        scrub = new Scrub(
                new Scrub.Stored(this::store, () -> state.keyValues),
                scripted.loop,
                workers,
                clock,
                meters,
                fencing,
                new ScrubSettings(1_000, MINUTE.toMillis()));
    }

    @AfterEach
    void close() throws Exception {
        state.close();
        scripted.close();
    }

    @Test
    void readsEverythingBackInPiecesRoundAfterRound() throws Exception {
        scrub.run();
        assertThat(meters.count("quoin_server_scrub_bytes_total")).isZero();
        round();
        assertThat(meters.count("quoin_server_scrub_rounds_total")).isEqualTo(1);
        assertThat(meters.count("quoin_server_scrub_bytes_total")).isEqualTo(storedBytes());
        scrub.run();
        assertThat(meters.count("quoin_server_scrub_bytes_total"))
                .as("not before its time")
                .isEqualTo(storedBytes());
        state.put("more", "x");
        round();
        assertThat(meters.count("quoin_server_scrub_rounds_total")).isEqualTo(2);
        assertThat(scrub.damage()).isEmpty();
        assertThat(meters.gauge("quoin_server_scrub_damaged")).isZero();
    }

    @Test
    void aRoundThatIsAskedForBeginsBeforeItsTimeAndIsOne() throws Exception {
        scrub.again();
        wholeRound();
        long read = meters.count("quoin_server_scrub_bytes_total");
        assertThat(read).isEqualTo(storedBytes());
        scrub.run();
        assertThat(meters.count("quoin_server_scrub_bytes_total")).isEqualTo(read);
    }

    @Test
    void aRecordThatIsGoneFencesTheMemberOnceItWasLookedForTwice() throws Exception {
        loseARecord();
        round();
        assertThat(scrub.damage()).isEmpty();
        round();
        assertThat(scrub.damage()).contains("have another checksum");
        assertThat(fencing.fenced()).isTrue();
        assertThat(fencing.reason()).contains("corrupt");
        assertThat(meters.gauge("quoin_server_scrub_damaged")).isEqualTo(1);
    }

    /** The key-values are read back in another way than the other buckets. */
    @ParameterizedTest
    @EnumSource(names = {"KEY", "LEASE"})
    void aRecordThatFailsItsOwnSumFencesTheMemberOnceItWasReadTwice(Bucket bucket) throws Exception {
        state.store.damage(bucket, 1);
        round();
        assertThat(scrub.damage()).as("it may have been the memory").isEmpty();
        state.store.damage(bucket, 2);
        clock.pass(MINUTE);
        for (int i = 0; i < ROUND_STEPS_MAX && scrub.damage().isEmpty(); i++) {
            step();
        }
        assertThat(scrub.damage()).isEqualTo("bucket " + bucket.etcdName() + ": a record has another sum");
        assertThat(fencing.fenced()).isTrue();
        assertThat(meters.gauge("quoin_server_scrub_damaged")).isEqualTo(1);
    }

    @Test
    void aMalformedFileOfTheEngineFencesTheMemberOnceItWasReadTwice() throws Exception {
        malformed = true;
        scrub.again();
        step();
        assertThat(scrub.damage()).isEmpty();
        step();
        assertThat(scrub.damage()).isEqualTo("a node is malformed");
        assertThat(fencing.fenced()).isTrue();
    }

    @Test
    void aDamagedMemberServesUntilTheOthersAreAQuorumWithoutDamage() throws Exception {
        peers.answers("http://p:3", 200, "CORRUPT\n");
        loseARecord();
        round();
        round();
        assertThat(scrub.damage()).isNotEmpty();
        assertThat(fencing.fenced()).isFalse();
        peers.answers("http://p:3", 200, "");
        fencing.enforce();
        assertThat(fencing.fenced()).isTrue();
    }

    @Test
    void anAbortedRoundIsRepeatedSoonAndALastingErrorWarnsWithoutFencing() throws Exception {
        unreadable = true;
        scrub.again();
        step();
        assertThat(scrub.damage()).isEmpty();
        clock.pass(Duration.ofSeconds(10));
        step();
        assertThat(scrub.damage()).contains("cannot be read");
        assertThat(fencing.fenced()).isFalse();

        unreadable = false;
        clock.pass(Duration.ofSeconds(20));
        wholeRound();
        assertThat(scrub.damage()).isEmpty();
    }

    private void loseARecord() throws Exception {
        byte[] last = {};
        try (BackendSnapshot snapshot = state.store.pin();
                BackendSnapshot.Cursor cursor = snapshot.scan(Bucket.KEY, new byte[0], null)) {
            while (cursor.next()) {
                last = cursor.key();
            }
        }
        StoreTxn txn = state.store.begin();
        txn.delete(Bucket.KEY, last);
        txn.end();
    }

    private long storedBytes() throws Exception {
        long bytes = 0;
        try (BackendSnapshot snapshot = state.store.pin()) {
            for (Bucket bucket : Bucket.values()) {
                try (BackendSnapshot.Cursor cursor = snapshot.scan(bucket, new byte[0], null)) {
                    while (cursor.next()) {
                        bytes += cursor.key().length + cursor.value().length;
                    }
                }
            }
        }
        return bytes;
    }

    /** A whole round, which begins when its time has come. */
    private void round() throws Exception {
        clock.pass(MINUTE);
        wholeRound();
    }

    private void wholeRound() throws Exception {
        long before = meters.count("quoin_server_scrub_rounds_total");
        for (int i = 0; i < ROUND_STEPS_MAX && meters.count("quoin_server_scrub_rounds_total") == before; i++) {
            step();
        }
        assertThat(meters.count("quoin_server_scrub_rounds_total")).isEqualTo(before + 1);
    }

    private void step() throws Exception {
        scrub.run();
        CountDownLatch between = new CountDownLatch(1);
        scripted.loop.betweenApplies(between::countDown);
        assertThat(between.await(60, TimeUnit.SECONDS)).isTrue();
    }

    private StateStore store() {
        if (unreadable) {
            throw new IllegalStateException("injected");
        }
        if (malformed) {
            return (StateStore) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {StateStore.class}, (proxy, method, arguments) -> {
                        throw new DamagedStoreException("a node is malformed");
                    });
        }
        return state.store;
    }
}
