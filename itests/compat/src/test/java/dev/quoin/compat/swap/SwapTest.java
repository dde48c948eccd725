package dev.quoin.compat.swap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Seeds;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.admin.OperationEvent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From every backend to every other while writes, as many reads, and changes of leases go on. */
class SwapTest {

    private static final int KEYS = 10_000;

    private static final int PER_SECOND = 200;

    private static final int LEASED_KEYS = 100;
    private static final int WATCHES = 10;

    /** Granted and revoked while a switch is under way: while it copies, and not only before. */
    private static final int CHANGED_LEASES = 3;

    /** To each once, and last to another than the default: the one last chosen is active after a restart. */
    private static final List<String> ROUND = List.of("memory", "xodus", "mvstore");

    /** The first step leads to the three ways that {@link #ROUND} leaves out. */
    private static final List<String> ROUND_FULL = List.of("mvstore", "memory", "mvstore", "xodus");

    @TempDir
    Path directory;

    private final Leases leases = new Leases();

    @Test
    void noRequestFailsAndNothingIsLostOnAnyWay() throws Exception {
        Path data = directory.resolve("data");
        Map<String, String> environment = Map.of("QUOIN_HEAP", "700m");
        Keys keys = new Keys(KEYS);
        List<String> round = Seeds.full() ? ROUND_FULL : ROUND;
        long lease;
        Set<ByteString> leased;
        try (Server server = Server.start(Server.Kind.QUOIN, data, environment);
                Client client = new Client(server);
                Client watching = new Client(server);
                Admin admin = new Admin(data)) {
            Random random = new Random(1);
            lease = leaseWithKeys(client);
            Set<ByteString> leasedBefore = Leases.keysOf(lease, client);
            long filled = keys.fill(client, random);
            int hash = Keys.hash(client, filled);
            List<EveryRevision> watches = EveryRevision.after(filled, watching, WATCHES);
            PacedLoad load = new PacedLoad(client, keys, PER_SECOND, lease, 2);
            try (load) {
                assertThatThrownBy(() -> admin.beginSwitch("none"))
                        .hasMessageContaining("no storage engine none is installed");
                leases.change(client);
                load.awaitPuts(LEASED_KEYS);
                for (String backend : round) {
                    switchTo(backend, admin, client);
                    assertThat(Keys.hash(client, filled)).as("on %s", backend).isEqualTo(hash);
                    assertThat(Leases.keysOf(lease, client))
                            .as("on %s", backend)
                            .containsAll(leasedBefore);
                    leases.check(client);
                }
            }
            assertThat(load.failures()).isEmpty();
            assertThat(load.puts()).isPositive();
            keys.check(client);
            long last = keys.revision(client);
            assertThat(last).isEqualTo(filled + load.puts() + leases.revisions());
            for (EveryRevision watch : watches) {
                assertThat(watch.complaintAt(last)).isNull();
            }
            leased = Leases.keysOf(lease, client);
            assertThat(leased).hasSizeGreaterThan(LEASED_KEYS);
        }
        try (Server server = Server.of(Server.Kind.QUOIN, data)
                        .alwaysEmbedded()
                        .at(Release.INSTALLED)
                        .variables(environment)
                        .start();
                Client client = new Client(server);
                Admin admin = new Admin(data)) {
            assertThat(admin.active()).containsExactly(round.get(round.size() - 1));
            assertThat(Leases.keysOf(lease, client)).isEqualTo(leased);
            leases.check(client);
            keys.check(client);
        }
    }

    /** Its keys are none of those that the load writes. */
    private static long leaseWithKeys(Client client) {
        long lease = Leases.grant(client);
        for (int i = 0; i < LEASED_KEYS; i++) {
            Leases.put(client, "leased" + i, lease);
        }
        return lease;
    }

    private void switchTo(String backend, Admin admin, Client client) {
        List<OperationEvent> events = new ArrayList<>();
        Events steps = admin.beginSwitch(backend);
        for (OperationEvent event = steps.next(); event != null; event = steps.next()) {
            events.add(event);
            if (events.size() <= CHANGED_LEASES) {
                leases.change(client);
            }
        }
        OperationEvent end = events.get(events.size() - 1);
        assertThat(end.getOutcome()).as("%s", end).isEqualTo(OperationEvent.Outcome.DONE);
        assertThat(events)
                .as("progress")
                .anyMatch(event -> event.getOutcome() == OperationEvent.Outcome.UNDER_WAY
                        && event.getKeys() > 0
                        && event.getKeysTotal() >= event.getKeys()
                        && event.getBytes() > 0
                        && event.getBytesPerSecond() > 0
                        && event.getMillisLeft() >= 0);
        assertThat(admin.active()).containsExactly(backend);
    }

    @Test
    void canBeCanceledBeforeAllIsCopied() throws Exception {
        Path data = directory.resolve("data");
        Keys keys = new Keys(1_000);
        // At this rate the copy cannot end before it is canceled.
        try (Server server = Server.startEmbedded(Server.Kind.QUOIN, data, "--backend-copy-rate=1");
                Client client = new Client(server);
                Admin admin = new Admin(data)) {
            keys.fill(client, new Random(1));
            Events events = admin.beginSwitch("mvstore");
            assertThat(admin.cancel()).isTrue();
            assertThat(events.last().getOutcome()).isEqualTo(OperationEvent.Outcome.CANCELLED);
            assertThat(admin.active()).containsExactly("xodus");
            keys.check(client);
        }
    }
}
