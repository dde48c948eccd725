package dev.quoin.embedded;

import static dev.quoin.embedded.Host.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.tls.LoopbackCertificate;
import dev.quoin.itests.support.tls.TestCertificate;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real members with one list. {@code MemberListSimulationTest} has the faults. */
@Tag("ci")
class ListedMembersTest extends ClusterFixture {
    private final Map<String, String> urls = new TreeMap<>();

    private MemberBuilder copy(String name) {
        return EmbeddedMember.builder()
                .name(name)
                .dataDirectory(directory.resolve(name))
                .temporaryDirectory(host.temporary())
                .features("storage-xodus", "api-v3", "auth")
                .clientUrls(Host.freeUrl())
                .client(client -> client.failoverTimeout(Await.LIMIT))
                .members(urls.entrySet().stream().map(Object::toString).toArray(String[]::new));
    }

    private List<EmbeddedMember> startAll(Function<String, MemberBuilder> settings) throws Exception {
        List<EmbeddedMember> members = urls.keySet().stream()
                .map(name -> closedLater(settings.apply(name).start()))
                .toList();
        for (EmbeddedMember member : members) {
            await(member.ready());
        }
        return members;
    }

    private static void awaitReason(EmbeddedMember member, String reason) {
        Await.until(reason, () -> await(member.checkReadiness()).orElse("").contains(reason));
    }

    @Test
    void copiesWithPeerTlsAndAuthenticationReplaceALostDiskAndGiveAnUnlistedMemberNoVote() throws Exception {
        TestCertificate withoutCommonName = TestCertificate.authority("peers")
                .subject("O=peers")
                .names("127.0.0.1")
                .selfSigned();
        LoopbackCertificate peers = new LoopbackCertificate(
                Files.writeString(directory.resolve("peers.crt"), withoutCommonName.chainPem()),
                Files.writeString(directory.resolve("peers.key"), withoutCommonName.keyPem()));
        List.of("a", "b", "c").forEach(name -> urls.put(name, secureUrl()));
        Function<String, MemberBuilder> secured =
                name -> copy(name).flags(peers.flags("peer-")).flags("--bcrypt-cost=4", "--initial-cluster-token=ours");
        List<EmbeddedMember> members = startAll(secured);
        await(members.get(0).client().put("k", "v"));
        SystemEtcd.assumeInstalled();
        String endpoint = "--endpoints=" + members.get(1).clientUrls().get(0);
        Program.output("etcdctl", endpoint, "user", "add", "root:ripe-plum");
        Program.output("etcdctl", endpoint, "auth", "enable");
        members.get(0).close();
        assertThat(await(members.get(0).checkReadiness())).contains("the member is closed");

        EmbeddedMember a = ready(secured.apply("a")
                .dataDirectory(directory.resolve("new disk"))
                .client(client -> client.credentials("root", "ripe-plum")));
        assertThat(Host.value(a, "k")).isEqualTo("v");
        assertThat(await(a.checkReadiness())).isEmpty();

        urls.put("d", secureUrl());
        EmbeddedMember unlisted = ready(secured.apply("d").client(client -> client.credentials("root", "ripe-plum")));
        await(unlisted.client().put("k", "w"));
        assertThat(Host.get(unlisted, "/readyz")).contains(" 200 ");
        assertThat(Program.output("etcdctl", endpoint, "--user=root:ripe-plum", "member", "list")
                        .lines())
                .filteredOn(line -> line.endsWith("true"))
                .singleElement()
                .asString()
                .contains(", d, ");
    }

    @Test
    @Tag("long")
    void allMoveAtOnceACopyWaitsOneLeavesAndASurvivorIsForced() throws Exception {
        List.of("a", "b", "c").forEach(name -> urls.put(name, Host.freeUrl()));
        List<EmbeddedMember> members = startAll(this::copy);
        await(members.get(0).client().put("k", "v"));
        members.forEach(EmbeddedMember::close);
        Path copied = copyOf("c");
        urls.replaceAll((name, url) -> Host.freeUrl());
        members = startAll(this::copy);
        EmbeddedMember a = members.get(0);

        try (EmbeddedMember second =
                copy("c").dataDirectory(copied).peerUrls(Host.freeUrl()).start()) {
            awaitReason(second, "has this member's name, and is running");
            assertThat(copied.resolve("member.set-aside/wal")).isDirectory();
            assertThat(peerUrls(a.client())).containsExactlyInAnyOrderElementsOf(urls.values());
        }

        members.get(2).leave();
        assertThat(failure(copy("c"))).contains("removed");
        ready(copy("c").replace(true)).close();

        members.get(1).close();
        EmbeddedMember b = closedLater(
                copy("b").dataDirectory(directory.resolve("new disk")).start());
        awaitReason(b, "force-new-cluster");
        awaitReason(a, "force-new-cluster");
        Files.createFile(directory.resolve("a/force-new-cluster"));
        await(b.ready());
        assertThat(Host.value(ready(copy("c")), "k")).isEqualTo("v");
        assertThat(names(b.client())).containsExactly("a", "b", "c");
    }

    @Test
    @Tag("long")
    void twoMembersSwapTheirUrlsAndOneWithAClusterOfItsOwnIsNotReady() throws Exception {
        List.of("a", "b").forEach(name -> urls.put(name, Host.freeUrl()));
        startAll(this::copy).forEach(EmbeddedMember::close);
        urls.put("a", urls.put("b", urls.get("a")));
        EmbeddedMember a = startAll(this::copy).get(0);
        assertThat(peerUrls(a.client())).containsExactlyInAnyOrderElementsOf(urls.values());

        urls.put("c", Host.freeUrl());
        ready(copy("c").members("c=" + urls.get("c"))).close();
        EmbeddedMember c = closedLater(copy("c").start());
        awaitReason(c, "another cluster than that of a, b");
        assertThat(c.ready()).isNotDone();
        assertThat(await(a.checkReadiness())).isEmpty();
    }

    @Test
    void aMemberThatLearnsOfAnotherHistoryServesOnlyItsStatusAndASnapshot() throws Exception {
        SystemEtcd.assumeInstalled();
        List.of("a", "b").forEach(name -> urls.put(name, Host.freeUrl()));
        Function<String, MemberBuilder> alone = name -> copy(name).members(name + "=" + urls.get(name));
        ready(alone.apply("a")).close();
        EmbeddedMember a = ready(copy("a"));
        String endpoint = "--endpoints=" + a.clientUrls().get(0);
        Program.output("etcdctl", endpoint, "put", "k", "v");

        EmbeddedMember b = ready(alone.apply("b"));
        awaitReason(a, "another cluster than that of b");
        assertThat(Host.get(a, "/health")).contains(" 503 ");
        assertThat(Host.get(a, "/livez")).contains(" 200 ");
        assertThatThrownBy(() -> Program.output("etcdctl", endpoint, "put", "k", "w"))
                .hasMessageContaining("apart from its cluster");
        Program.output("etcdctl", endpoint, "endpoint", "status");
        Program.output(
                "etcdctl",
                endpoint,
                "snapshot",
                "save",
                directory.resolve("a.db").toString());
        assertThat(directory.resolve("a.db")).isNotEmptyFile();

        b.close();
        ready(copy("b").dataDirectory(directory.resolve("emptied")));
        assertThat(Host.value(a, "k")).isEqualTo("v");
    }

    @Test
    void nospaceEndsAfterADeletionWithoutACommand() throws Exception {
        urls.put("a", Host.freeUrl());
        Client client = ready(copy("a").flags("--quota-backend-bytes=1000000")).client();
        String value = "x".repeat(20_000);
        AtomicInteger count = new AtomicInteger();
        Supplier<Boolean> put = () -> client.put("k" + count.incrementAndGet(), value)
                .handle((done, failure) -> failure == null)
                .join();
        Await.until("NOSPACE", () -> !put.get());
        for (int i = 1; i <= count.get(); i++) {
            await(client.delete("k" + i));
        }
        awaitLog("alarm disarmed");
        Await.until("a put", put::get);
    }

    @Test
    @Tag("long")
    void aFullKeyIndexIsFreedByOneDeletion() throws Exception {
        urls.put("a", Host.freeUrl());
        EmbeddedMember member = ready(copy("a").heapBytes(64L << 20));
        Client client = member.client();
        AtomicInteger count = new AtomicInteger();
        Supplier<Boolean> put = () -> client.put("k" + count.incrementAndGet() + "x".repeat(20_000), "")
                .handle((done, failure) -> failure == null)
                .join();
        while (put.get()) {
            assertThat(count).hasValueLessThan(10_000);
        }
        Await.until("the member's own revision", () -> Host.metric(member, "etcd_mvcc_delete_total") > 0);
        assertThat(put.get()).isFalse();

        await(client.delete(DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setRangeEnd(ByteString.copyFromUtf8("l"))
                .build()));
        Await.until("a put", put::get);
        assertThat(Host.metric(member, "quoin_key_index_bytes"))
                .isLessThan(Host.metric(member, "quoin_key_index_limit_bytes"));
    }

    @Test
    void contradictionsAreRefusedByName() {
        urls.put("a", Host.freeUrl());
        assertThatThrownBy(copy("b")::start).hasMessageContainingAll("--name", "--members");
        for (String flag : List.of(
                "--join=" + Host.freeUrl(), "--initial-cluster=a=" + urls.get("a"), "--force-new-cluster=true")) {
            assertThatThrownBy(copy("a").flags(flag)::start)
                    .hasMessageContainingAll("--members", flag.substring(0, flag.indexOf('=')));
        }
    }
}
