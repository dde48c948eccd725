package dev.quoin.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.connection.Tokens;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the client's own checks ask, and which answers count. */
@Timeout(60)
final class ProbeTest {
    @Test
    void aProbeReadsTheWatchedKeyWithTheTokenAndARefusalOfThatProvesNothing() throws Exception {
        ScriptedMember member = new ScriptedMember();
        ScriptedMember other = new ScriptedMember();
        ClientBuilder builder = member.client().channels(List.of(member, other)).token("secret");
        builder.settings.monitorTick = Duration.ofMillis(5);
        try (Client client = builder.build()) {
            client.watch(Keys.watchOfPrefix(Keys.of("w")).build(), response -> {});
            var stream = member.next(WatchGrpc.getWatchMethod());
            stream.send(WatchResponse.newBuilder().setCreated(true).build());
            var probe = member.next(KVGrpc.getRangeMethod());
            assertThat(probe.request.getKey()).isEqualTo(Keys.of("w"));
            assertThat(probe.request.getSerializable()).isFalse();
            assertThat(probe.headers.get(Tokens.HEADER)).isEqualTo("secret");
            probe.end(Status.UNAUTHENTICATED);
            Await.until(
                    "a probe without the token",
                    () -> !member.next(KVGrpc.getRangeMethod()).headers.containsKey(Tokens.HEADER));
            while (!stream.cancelled) {
                other.next(KVGrpc.getRangeMethod()).answer(RangeResponse.getDefaultInstance());
            }
        }
    }

    /** Returns the state after the first check. */
    private static CompletableFuture<ConnectionState> check(Client client) {
        CompletableFuture<ConnectionState> first = new CompletableFuture<>();
        ConnectionMonitor monitor = client.onConnectionState(first::complete);
        return first.whenComplete((state, failure) -> monitor.close());
    }

    @Test
    void aRestrictedUserIsCheckedByTheListOfMembersUntilItHasReadAKey() throws Exception {
        ScriptedMember member = new ScriptedMember();
        try (Client client = member.client().token("secret").build()) {
            var state = check(client);
            var list = member.next(ClusterGrpc.getMemberListMethod());
            assertThat(list.request.getLinearizable()).isTrue();
            list.answer(MemberListResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setMemberId(1))
                    .build());
            assertThat(state.join()).isEqualTo(ConnectionState.CONNECTED);

            var read = client.namespace("app/").get("k");
            member.next(KVGrpc.getRangeMethod()).answer(RangeResponse.getDefaultInstance());
            read.join();
            var unused = check(client);
            assertThat(member.next(KVGrpc.getRangeMethod()).request.getKey()).isEqualTo(Keys.of("app/k"));
        }
    }

    @Test
    void aProxysOwnListOfMembersProvesNothing() throws Exception {
        ScriptedMember proxy = new ScriptedMember();
        try (Client client = proxy.client().token("secret").build()) {
            var state = check(client);
            proxy.next(ClusterGrpc.getMemberListMethod()).answer(MemberListResponse.getDefaultInstance());
            proxy.next(LeaseGrpc.getLeaseTimeToLiveMethod()).end(Status.DEADLINE_EXCEEDED);
            assertThat(state.join()).isEqualTo(ConnectionState.DISCONNECTED);
        }
    }

    @Test
    void aRestrictedUserIsCheckedWithoutAKeyBehindAProxy() throws Exception {
        ScriptedMember proxy = new ScriptedMember();
        try (Client client = proxy.client().token("secret").build()) {
            var state = check(client);
            proxy.next(ClusterGrpc.getMemberListMethod()).answer(MemberListResponse.getDefaultInstance());
            assertThat(proxy.staysUncalled(KVGrpc.getRangeMethod())).isTrue();
            proxy.next(LeaseGrpc.getLeaseTimeToLiveMethod())
                    .answer(LeaseTimeToLiveResponse.newBuilder().setTTL(-1).build());
            assertThat(state.join()).isEqualTo(ConnectionState.CONNECTED);
        }
    }

    @Test
    void refusedChecksOfAWatchComeLessAndLessOften() throws Exception {
        ScriptedMember member = new ScriptedMember();
        ClientBuilder builder = member.client();
        Duration interval = Duration.ofMillis(5);
        builder.settings.checkInterval = interval;
        try (Client client = builder.build()) {
            var unused = client.watch(Keys.watchOfPrefix(Keys.of("w")).build(), response -> {});
            member.next(WatchGrpc.getWatchMethod())
                    .send(WatchResponse.newBuilder()
                            .setHeader(ScriptedMember.at(1))
                            .setCreated(true)
                            .build());
            var read = member.next(KVGrpc.getRangeMethod());
            long began = System.nanoTime();
            for (int i = 0; i < 11; i++) {
                read.end(Status.PERMISSION_DENIED);
                read = member.next(KVGrpc.getRangeMethod());
            }
            assertThat(Duration.ofNanos(System.nanoTime() - began))
                    .isGreaterThan(interval.multipliedBy(2 * (2 + 4 + 8 + 16 + 32)));
        }
    }

    @Test
    void aDenialWhoseCodeEtcdsProxyHasDroppedIsAnAnswer() throws Exception {
        ScriptedMember proxy = new ScriptedMember();
        try (Client client = proxy.client().build()) {
            var state = check(client);
            proxy.next(KVGrpc.getRangeMethod()).end(Status.UNKNOWN.withDescription("etcdserver: permission denied"));
            assertThat(state.join()).isEqualTo(ConnectionState.CONNECTED);
        }
    }

    @Test
    void aFutureRevisionThatEtcdsProxyRepeatsIsNoSignOfARestore() throws Exception {
        ScriptedMember proxy = new ScriptedMember();
        ClientBuilder builder = proxy.client();
        builder.settings.checkInterval = Duration.ofMillis(1);
        try (Client client = builder.build()) {
            Watch watch = client.watch(
                    Keys.watchOfPrefix(Keys.of("w")).setStartRevision(100).build(), response -> {});
            var stream = proxy.next(WatchGrpc.getWatchMethod());
            stream.send(WatchResponse.newBuilder()
                    .setHeader(ScriptedMember.at(100))
                    .setCreated(true)
                    .build());
            watch.created().join();
            for (int i = 0; i < 3; i++) {
                proxy.next(KVGrpc.getRangeMethod())
                        .answer(RangeResponse.newBuilder()
                                .setHeader(ScriptedMember.at(10))
                                .build());
            }
            assertThat(stream.cancelled).isFalse();
        }
    }

    @Test
    void aUserThatIsKnownByItsCertificateIsRefusedOnlyOnce() throws Exception {
        ScriptedMember member = new ScriptedMember();
        try (Client client = member.client().build()) {
            var state = check(client);
            member.next(KVGrpc.getRangeMethod()).end(Status.PERMISSION_DENIED);
            assertThat(state.join()).isEqualTo(ConnectionState.CONNECTED);
            var unused = check(client);
            assertThat(member.next(ClusterGrpc.getMemberListMethod())).isNotNull();
        }
    }

    @Test
    void aTokenIsNotSentAfterItsExpiryUnlessTheClocksDiffer() throws Exception {
        ScriptedMember member = new ScriptedMember();
        try (Client client = member.client().credentials("app", "pw").build()) {
            Instant expiry = Instant.now().plusSeconds(4);
            var unused = client.get("k");
            login(member, expiry);
            Await.until("the expiry", () -> Instant.now().isAfter(expiry));
            unused = client.get("k");
            login(member, Instant.EPOCH);
            unused = client.get("k");
            assertThat(member.next(KVGrpc.getRangeMethod())).isNotNull();
        }
    }

    private static void login(ScriptedMember member, Instant expiry) throws InterruptedException {
        String claims = "{\"exp\":" + expiry.getEpochSecond() + ",\"username\":\"app\"}";
        String token =
                "e30." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(UTF_8)) + ".c2ln";
        member.next(AuthGrpc.getAuthenticateMethod())
                .answer(AuthenticateResponse.newBuilder().setToken(token).build());
        assertThat(member.next(KVGrpc.getRangeMethod()).headers.get(Tokens.HEADER))
                .isEqualTo(token);
    }
}
