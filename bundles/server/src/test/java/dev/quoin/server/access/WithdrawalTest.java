package dev.quoin.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.PinnedImage;
import dev.quoin.api.server.Reply;
import dev.quoin.api.snapshot.DatabaseImage;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.access.policy.Permit;
import dev.quoin.server.access.policy.Requirement;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.service.kv.ForwardingWatchStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What ends with a right. No listener is notified here, as if the next batch always came first. */
class WithdrawalTest implements WatchPermits.Listener {
    private static final List<String> ACCOUNTS = List.of(
            "auth_user_add { name: 'root' hashedPassword: 'AAAA' }",
            "auth_user_grant_role { user: 'root' role: 'root' }",
            "auth_user_add { name: 'ann' hashedPassword: 'AAAA' }",
            "auth_role_add { name: 'app' }",
            "auth_role_grant_permission { name: 'app' perm { key: 'a' } }",
            "auth_role_grant_permission { name: 'app' perm { key: 'b' } }",
            "auth_user_grant_role { user: 'ann' role: 'app' }",
            "auth_enable {}");
    private static final String REVOKE_A = "auth_role_revoke_permission { role: 'app' key: 'a' }";
    private static final String NEW_PASSWORD = "auth_user_change_password { name: 'ann' hashedPassword: 'BBBB' }";

    private final ManualClock clock = new ManualClock();
    private final MapStore store = new MapStore();
    private final List<String> told = new ArrayList<>();
    private AuthStore auth;
    private Authorizer authorizer;
    private WatchPermits permits;

    @BeforeEach
    void open() throws Exception {
        auth = new BucketAuthStores(clock).open(store, AuthOptions.DEFAULTS);
        authorizer = new Authorizer(auth, () -> null, true, level -> true);
        ACCOUNTS.forEach(this::apply);
        permits = new WatchPermits(authorizer.permit(logIn("ann")), ByteString.EMPTY, this);
        watch(1, "a", () -> {});
        watch(2, "b", () -> {});
    }

    @AfterEach
    void close() {
        auth.close();
    }

    @Test
    void theFirstBatchAfterARevocationIsHeldBack() {
        assertThat(permits.allows(1)).isTrue();
        apply(REVOKE_A);
        assertThat(permits.allows(1)).isFalse();
        assertThat(permits.allows(2)).isTrue();
        assertThat(permits.allows(1)).isFalse();
        assertThat(told).containsExactly("1: etcdserver: permission denied");
    }

    @Test
    void aWatcherThatLosesItsPermissionWhileItIsCreatedGetsNothing() throws Exception {
        permits.forget(1);
        watch(3, "a", () -> {
            apply(REVOKE_A);
            assertThat(permits.allows(3)).isFalse();
            assertThat(permits.allows(2)).isTrue();
        });
        assertThat(permits.allows(3)).isFalse();
        assertThat(told).containsExactly("3: etcdserver: permission denied");
    }

    @Test
    void onlyAChangeOfTheUsersOwnRightsMakesItsWatchersBeChecked() {
        Permit permit = authorizer.permit(logIn("ann"));
        long version = permit.rightsVersion();
        for (String unrelated : List.of(
                "auth_user_add { name: 'bob' hashedPassword: 'AAAA' }",
                "auth_role_add { name: 'other' }",
                "auth_role_grant_permission { name: 'other' perm { key: 'c' } }",
                "auth_user_grant_role { user: 'bob' role: 'app' }",
                "auth_user_delete { name: 'bob' }")) {
            apply(unrelated);
            assertThat(permit.rightsVersion()).as(unrelated).isEqualTo(version);
        }
        for (String own : List.of(
                "auth_role_grant_permission { name: 'app' perm { permType: WRITE key: 'a' } }",
                "auth_user_grant_role { user: 'ann' role: 'other' }",
                "auth_role_delete { role: 'other' }",
                "auth_user_revoke_role { name: 'ann' role: 'app' }",
                "auth_disable {}")) {
            apply(own);
            assertThat(permit.rightsVersion()).as(own).isGreaterThan(version);
            version = permit.rightsVersion();
        }
    }

    @Test
    void aWatcherEndsWithAPermissionThatCameAndWentBetweenTwoChecks() throws Exception {
        // The auth store has the new state a moment before the change is reported.
        InternalRaftRequest grant = TextFormat.parse(
                "auth_role_grant_permission { name: 'app' perm { key: 'c' } }", InternalRaftRequest.class);
        StoreTxn txn = store.begin();
        auth.apply(txn, grant, 9, authorizer.rules());
        txn.end();
        watch(3, "c", () -> {});
        assertThat(permits.allows(3)).isTrue();

        apply("auth_role_revoke_permission { role: 'app' key: 'c' }");
        assertThat(permits.allows(3)).isFalse();
        assertThat(permits.allows(1)).isTrue();
    }

    @Test
    void watchersOutlastAnExpiredTokenButNotItsPassword() {
        clock.pass(Duration.ofHours(1));
        apply("auth_role_add { name: 'other' }");
        assertThat(permits.allows(1)).isTrue();

        apply(NEW_PASSWORD);
        assertThat(permits.allows(1)).isFalse();
        assertThat(told).singleElement().asString().contains("invalid auth token");
    }

    @Test
    void aNewUserOfTheSameNameInheritsNoWatcher() {
        apply("auth_user_delete { name: 'ann' }");
        apply("auth_user_add { name: 'ann' hashedPassword: 'AAAA' }");
        apply("auth_user_grant_role { user: 'ann' role: 'app' }");
        assertThat(permits.allows(1)).isFalse();
    }

    @Test
    void aSnapshotEndsOnlyTheWatcherWhosePermissionItLacks() throws Exception {
        installSnapshotAfter(REVOKE_A);
        assertThat(permits.allows(1)).isFalse();
        assertThat(permits.allows(2)).isTrue();
    }

    @Test
    void aSnapshotWithAnotherPasswordEndsTheLogin() throws Exception {
        installSnapshotAfter(NEW_PASSWORD);
        assertThat(permits.allows(2)).isFalse();
    }

    @Test
    void aReadInPiecesEndsWithItsPermission() {
        Requirement readsA = access -> access.read(ByteString.copyFromUtf8("a"), ByteString.EMPTY);
        Pieces<String> pieces =
                LongResponse.begin(authorizer.permit(logIn("ann")), readsA).of(new EndlessPieces());
        apply("auth_role_add { name: 'other' }");
        FutureReply<String> first = new FutureReply<>();
        pieces.next(first);
        assertThat(first).isCompletedWithValue("piece");

        apply(REVOKE_A);
        FutureReply<String> second = new FutureReply<>();
        pieces.next(second);
        assertThatThrownBy(second::join).hasMessageContaining("permission denied");
    }

    @Test
    void aSnapshotDownloadEndsWithItsPassword() {
        FutureReply<PinnedImage> client = new FutureReply<>();
        LongResponse.begin(authorizer.permit(logIn("root")), Requirement.ROOT)
                .of(client)
                .done(new PinnedImage(ResponseHeader.getDefaultInstance(), new TwoBytes()));
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        LongConsumer change = written -> apply("auth_user_change_password { name: 'root' hashedPassword: 'BBBB' }");

        assertThatThrownBy(() -> client.join().image().writeTo(Channels.newChannel(received), change))
                .hasMessageContaining("invalid auth token");
        assertThat(received.size()).isEqualTo(1);
    }

    private void installSnapshotAfter(String change) throws IOException {
        MapStore next = new MapStore();
        try (AuthStore leaders = new BucketAuthStores(clock).open(next, AuthOptions.DEFAULTS)) {
            Authorizer leader = new Authorizer(leaders, () -> null, true, level -> true);
            ACCOUNTS.forEach(entry -> apply(leader, next, entry));
            apply(leader, next, change);
        }
        authorizer.reload(store, next);
    }

    private Caller logIn(String user) {
        return new Caller(apply("authenticate { name: '" + user + "' simple_token: '" + user + "' }"), "");
    }

    private String apply(String entry) {
        return apply(authorizer, store, entry);
    }

    private static String apply(Authorizer to, MapStore in, String entry) {
        StoreTxn txn = in.begin();
        try {
            return to.apply(txn, TextFormat.parse(entry, InternalRaftRequest.class), 9);
        } catch (MemberException | IOException e) {
            throw new AssertionError(entry, e);
        } finally {
            txn.end();
        }
    }

    private void watch(long id, String key, Runnable meanwhile) throws Exception {
        WatchStream stream = new ForwardingWatchStream() {
            @Override
            protected WatchStream delegate() {
                throw new AssertionError("watchers are only created");
            }

            @Override
            public long create(WatchSpec spec) {
                meanwhile.run();
                return id;
            }
        };
        permits.create(stream, new WatchSpec(0, ByteString.copyFromUtf8(key), null, 0, false, false, false));
    }

    @Override
    public void withdrawn(long watchId, MemberException reason) {
        told.add(watchId + ": " + reason.text());
    }

    @Override
    public void loginEnded(MemberException reason) {
        told.add(reason.text());
    }

    private static final class EndlessPieces implements Pieces<String> {
        @Override
        public void next(Reply<String> piece) {
            piece.done("piece");
        }

        @Override
        public boolean finished() {
            return false;
        }

        @Override
        public void close() {}
    }

    private static final class TwoBytes implements DatabaseImage {
        @Override
        public long size() {
            return 2;
        }

        @Override
        public void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException {
            for (int written = 1; written <= size(); written++) {
                target.write(ByteBuffer.allocate(1));
                progress.accept(written);
            }
        }
    }
}
