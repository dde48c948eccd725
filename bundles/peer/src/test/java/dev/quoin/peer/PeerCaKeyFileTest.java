package dev.quoin.peer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peertls.PeerTlsPolicy;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.gocompat.x509.PeerCa;
import dev.quoin.itests.support.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transports and listeners with {@code --peer-ca-key-file}, at {@code http} URLs on loopback. */
final class PeerCaKeyFileTest {
    /** Longer than a report of the transport and a check of the endpoint take together. */
    private static final long SETTLE_MILLIS = 1_200;

    private final List<TestMember> members = new ArrayList<>();
    private final PeerCa ours = PeerCa.create(Instant.now());

    @TempDir
    Path directory;

    PeerCaKeyFileTest() throws Exception {}

    @AfterEach
    void close() {
        members.forEach(TestMember::close);
    }

    @Test
    void aMemberWithoutDataSpeaksOnlyWithThoseThatHaveItsFile() throws Exception {
        TestMember one = withFile(1, ours);
        TestMember plain = plain(3);
        TestMember other = withFile(4, PeerCa.create(Instant.now()));
        assertThat(probe(withFile(2, ours), one)).isEqualTo(200);
        assertThat(marker(1)).exists();
        assertThatThrownBy(() -> probe(plain, one)).hasCauseInstanceOf(IOException.class);
        assertThatThrownBy(() -> probe(one, plain)).hasMessageContaining("it answers without TLS");
        assertThatThrownBy(() -> probe(other, one)).hasMessageContaining("unknown authority");
    }

    @Test
    void aMemberWithDataSpeaksPlainTextUntilAllOthersHaveTheFileAndThenNeverAgain() throws Exception {
        TestMember one = withFile(giveData(1), ours);
        TestMember two = withFile(giveData(2), ours);
        TestMember three = plain(3);
        connect(one, two);
        connect(one, three);
        one.transports.serving(true);
        Await.millis(SETTLE_MILLIS);
        assertThat(mode(one)).isEqualTo(PeerTlsPolicy.Mode.PREFERRED);
        assertThat(probe(one, three)).isEqualTo(200);

        one.transport().removePeer(three.id);
        Await.until("the marker", () -> Files.exists(marker(1)));
        Await.until("the open plain connections to end", () -> fails(one, three) && fails(three, one));
        assertThat(one.streamsTo(two)).isEqualTo(2);

        members.remove(one);
        one.close();
        assertThat(fails(three, withFile(1, ours))).isTrue();
    }

    @Test
    void aMemberThatHasNotCaughtUpDoesNotTakeItselfForTheOnlyOne() throws Exception {
        TestMember one = withFile(giveData(1), ours);
        Await.millis(SETTLE_MILLIS);
        assertThat(probe(plain(2), one)).isEqualTo(200);
    }

    @Test
    void anotherFileIsNoReasonToFallBackToPlainText() throws Exception {
        TestMember one = withFile(giveData(1), ours);
        TestMember other = withFile(giveData(2), PeerCa.create(Instant.now()));
        assertThatThrownBy(() -> probe(one, other)).hasMessageContaining("unknown authority");
    }

    @Test
    void retiringACaEndsTheStreamsOfMembersThatHaveOnlyThatOne() throws Exception {
        PeerCa both = ours.withNew(Instant.now());
        TestMember one = withFile(1, both);
        TestMember two = withFile(2, both);
        TestMember stale = withFile(3, ours);
        connect(one, two);
        connect(one, stale);
        Files.writeString(file(1), both.newest().text());
        Await.until("both directions to end", () -> one.streamsTo(stale) == 0 && stale.streamsTo(one) == 0);
        assertThat(one.streamsTo(two) + two.streamsTo(one)).isEqualTo(4);
    }

    @Test
    void nothingIsSentInPlainTextWhileTheEndpointIsAway() throws Exception {
        TestMember one = withFile(1, ours);
        one.transports.expectKeyFile(true);
        one.transports.secure(null);
        assertThatThrownBy(() -> probe(one, plain(2))).hasMessageContaining("peer TLS is not available");
    }

    @Test
    void theMarkerGoesOnlyWhenTheMemberServesWithoutTheFlag() throws Exception {
        Files.createDirectories(data(1));
        Files.createFile(marker(1));
        TestMember one = plain(1);
        Await.millis(SETTLE_MILLIS);
        assertThat(marker(1)).exists();
        one.transports.serving(true);
        Await.until("the marker to go", () -> !Files.exists(marker(1)));
    }

    private static void connect(TestMember one, TestMember other) {
        one.knows(other);
        other.knows(one);
        Await.until("all streams", () -> one.streamsTo(other) + other.streamsTo(one) == 4);
    }

    private static PeerTlsPolicy.Mode mode(TestMember member) {
        return Objects.requireNonNull(member.transports.security()).mode();
    }

    private static int probe(TestMember from, TestMember to) throws Exception {
        return from.transports
                .requests()
                .send(PeerRequest.get(to.url(), "/raft/probing", Duration.ofSeconds(30)))
                .get(60, SECONDS)
                .status();
    }

    private static boolean fails(TestMember from, TestMember to) throws Exception {
        try {
            return probe(from, to) != 200;
        } catch (ExecutionException e) {
            return e.getCause() instanceof IOException;
        }
    }

    private int giveData(int id) throws IOException {
        Path backend = data(id).resolve(Path.of(DataLayout.MEMBER, DataLayout.SNAP, DataLayout.BACKEND));
        Files.createFile(Files.createDirectories(backend).resolve(DataLayout.BACKEND_MARKER));
        return id;
    }

    private TestMember withFile(int id, PeerCa content) throws Exception {
        return start(id, Files.writeString(file(id), content.text()).toString());
    }

    private TestMember plain(int id) {
        return start(id, "");
    }

    private TestMember start(int id, String file) {
        TestMember member = new TestMember(
                id, directory, TestMember.CLUSTER, Map.of("data-dir", data(id).toString(), "peer-ca-key-file", file));
        members.add(member);
        return member;
    }

    private Path file(int id) {
        return directory.resolve(id + ".pem");
    }

    private Path data(int id) {
        return directory.resolve("data-" + id);
    }

    private Path marker(int id) {
        return data(id).resolve(DataLayout.PEER_TLS_ONLY);
    }
}
