package dev.quoin.compat.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Keys;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.tls.TestCertificate;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import dev.quoin.rpc.v3lockpb.LockRequest;
import io.grpc.stub.StreamObserver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Exactly what ends with a right, on a member that issues JWTs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LastingRightsTest {
    private GuardedMember member;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        Path key = Files.writeString(directory.resolve("jwt.key"), "0123456789abcdef".repeat(4));
        member = new GuardedMember(directory, "--auth-token=jwt,sign-method=HS256,priv-key=" + key);
        member.enableAuthentication();
    }

    @AfterAll
    void stop() {
        member.close();
    }

    private Visitor visitor(String user) throws Exception {
        return new Visitor(member.plain, user, member.logIn(user), null);
    }

    private void put(String name, String value) throws Exception {
        member.renewRoot();
        member.put(name, value);
    }

    @Test
    void onlyTheWatcherThatLosesItsPermissionLeavesTheStream() throws Exception {
        member.addUser("ann", "lost", "kept");
        try (Visitor ann = visitor("ann")) {
            Feed feed = new Feed(Interface.GRPC);
            StreamObserver<WatchRequest> stream =
                    WatchGrpc.newStub(ann.channel()).watch(feed.observer());
            for (String name : List.of("lost", "kept")) {
                stream.onNext(WatchRequest.newBuilder()
                        .setCreateRequest(Interface.watch(name))
                        .build());
                put(name, "first-" + name);
                feed.await("first-" + name);
            }

            member.revokePermission("ann", "lost");
            assertThat(feed.awaitEnd()).contains("code = PermissionDenied").doesNotContain("watch_id");
            put("lost", "second-lost");
            put("kept", "second-kept");

            feed.await("second-kept");
            assertThat(feed.has("second-lost")).isFalse();
        }
    }

    @Test
    void aWatchGoesOnThroughAnotherRoleAlthoughItsJwtIsOld() throws Exception {
        member.addUser("bob", "shared");
        put("shared", "first");
        try (Visitor bob = visitor("bob")) {
            List<Feed> feeds = Stream.of(Interface.GRPC, Interface.V2)
                    .map(way -> way.open(bob, "shared"))
                    .toList();
            feeds.forEach(feed -> feed.await("first"));

            member.addRole("bob", "second", "shared");
            member.revokePermission("bob", "shared");
            put("shared", "second");

            feeds.forEach(feed -> feed.await("second"));
            assertThat(feeds).noneMatch(feed -> feed.ended.isDone());
        }
    }

    @Test
    void aLoginByCertificateOutlastsEnablingAndANewPassword() throws Exception {
        member.addUser("carol", "certified");
        member.disableAuthentication();
        member.put("certified", "first");
        TestCertificate certificate = TestCertificate.named("CN=carol").by(member.authority);
        try (Visitor carol = new Visitor(member.secure, "", "", member.context(certificate))) {
            Feed feed = Interface.GRPC.open(carol, "certified");
            feed.await("first");

            member.enableAuthentication();
            member.v3("auth/user/changepw", "{'name':'carol','password':'other'}");
            put("certified", "second");
            feed.await("second");

            member.v3("auth/user/delete", "{'name':'carol'}");
            assertThat(feed.awaitEnd()).contains("permission denied");
        }
    }

    @Test
    void aWaitingLockEndsWithItsWritePermissionAndLeavesTheQueue() throws Exception {
        member.addUser("dave", "lock");
        put("lock", "holder");
        try (Visitor dave = visitor("dave")) {
            Feed feed = new Feed(Interface.GRPC);
            LockGrpc.newStub(dave.channel())
                    .lock(LockRequest.newBuilder().setName(Keys.of("lock")).build(), feed.observer());
            String queue = "{" + GuardedMember.range("lock") + "}";
            Await.until("the waiter's key", () -> member.v3("kv/range", queue).contains("\"count\":\"2\""));

            member.v3(
                    "auth/role/grant",
                    "{'name':'dave','perm':{'permType':'READ'," + GuardedMember.range("lock") + "}}");

            assertThat(feed.awaitEnd()).containsAnyOf("permission denied", "revision of auth store is old");
            member.renewRoot();
            Await.until(
                    "the waiter's key to go", () -> member.v3("kv/range", queue).contains("\"count\":\"1\""));
        }
    }

    @Test
    void anAdministratorsJwtOutlastsOtherChangesButNotItsPassword() throws Exception {
        member.addUser("erin");
        member.v3("auth/user/grant", "{'user':'erin','role':'root'}");
        String token = member.logIn("erin");
        assertThat(member.post("auth/role/add", "{'name':'one'}", token).statusCode())
                .isEqualTo(200);
        assertThat(member.post("auth/role/add", "{'name':'two'}", token).statusCode())
                .isEqualTo(200);

        member.v3("auth/user/changepw", "{'name':'erin','password':'other'}");

        for (String path : List.of("maintenance/snapshot", "auth/user/list", "auth/disable", "lease/grant")) {
            assertThat(member.post(path, "{}", token).body()).as(path).contains("invalid auth token");
        }
    }

    @Test
    void aV2UserWithAHiddenNameLosesItsWatchToo() throws Exception {
        member.addUser("_frank", "hidden");
        put("hidden", "first");
        try (Visitor frank = visitor("_frank")) {
            Feed feed = Interface.V2.open(frank, "hidden");
            feed.await("first");

            member.v2("DELETE", "auth/users/_frank", "");

            assertThat(feed.awaitEnd()).isEmpty();
        }
    }

    @Test
    void theV2GuestBeginsWithoutPermissionsAndEtcdsScriptsStillRevokeThem() throws Exception {
        assertThat(Http.send("GET", member.plain + "/v2/keys", "").statusCode()).isEqualTo(401);
        member.v2("PUT", "auth/roles/guest", "{'role':'guest','revoke':{'kv':{'read':['/*'],'write':['/*']}}}");
    }
}
