package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Reply;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthEnableResponse;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddResponse;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleResponse;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseLeasesRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MoveLeaderRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.server.dispatch.Dispatcher;
import dev.quoin.server.dispatch.ScopedWatches;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.WiredPeers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The ways around authorization that etcd has had, tried on a whole member at every level. The user may read and write
 * {@code mine}, only write {@code drop}, and has no permission on {@code secret}, which is attached to lease 1.
 */
@ParameterizedClass
@ValueSource(strings = {"3.4", "3.5", "3.6", "3.7"})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KnownBypassesTest {
    private static final String OK = "ok";
    private static final String DENIED = EtcdError.PERMISSION_DENIED.text();
    private static final String NOBODY = EtcdError.USER_EMPTY.text();

    @Parameter
    private String level;

    private WiredMember wired;
    private Services services;
    private Dispatcher requests;
    private ScopedWatches watches;
    private Caller user;

    @BeforeParameterizedClassInvocation
    void start() throws Exception {
        Map<String, Object> settings = WiredMember.settings("a", "a=http://a:1");
        settings.put("compatibility$_$level", level);
        settings.put("bcrypt$_$cost", 4L);
        wired = WiredMember.startWithAuth(new CrashableDisk(), new WiredPeers(new SystemClock()), settings);
        wired.ready.get(60, TimeUnit.SECONDS);
        services = wired.member.services();
        requests = wired.requests();
        watches = new ScopedWatches(UngatedMember.scope(wired.member));
        manage(AuthUserAddRequest.class, "name: 'root' password: 'r'", AuthUserAddResponse.getDefaultInstance());
        manage(AuthUserAddRequest.class, "name: 'u' password: 'p'", AuthUserAddResponse.getDefaultInstance());
        manage(AuthRoleAddRequest.class, "name: 'r'", AuthRoleAddResponse.getDefaultInstance());
        for (String permission : List.of("permType: READWRITE key: 'mine'", "permType: WRITE key: 'drop'")) {
            manage(
                    AuthRoleGrantPermissionRequest.class,
                    "name: 'r' perm {" + permission + "}",
                    AuthRoleGrantPermissionResponse.getDefaultInstance());
        }
        for (String grant : List.of("user: 'root' role: 'root'", "user: 'u' role: 'r'")) {
            manage(AuthUserGrantRoleRequest.class, grant, AuthUserGrantRoleResponse.getDefaultInstance());
        }
        manage(AuthEnableRequest.class, "", AuthEnableResponse.getDefaultInstance());
        assertThat(call(requests::grant, Caller.LOCAL, LeaseGrantRequest.class, "ID: 1 TTL: 600"))
                .isEqualTo(OK);
        assertThat(put(Caller.LOCAL, "key: 'secret' value: 's' lease: 1")).isEqualTo(OK);
        user = new Caller(login(), "");
    }

    private String login() throws Exception {
        FutureReply<AuthenticateResponse> login = new FutureReply<>();
        services.auth()
                .service()
                .authenticate(TextFormat.parse("name: 'u' password: 'p'", AuthenticateRequest.class), login);
        return login.get(60, TimeUnit.SECONDS).getToken();
    }

    @AfterParameterizedClassInvocation
    void stop() throws Exception {
        try (WiredMember ending = wired) {
            assertThat(ending.get("secret")).isEqualTo("s");
        }
    }

    /** Members of etcd accept no other. */
    @Test
    void aTokenEndsWithTheIndexThatEtcdGivesIt() throws Exception {
        String token = login();
        long entry = Long.parseLong(token.substring(token.indexOf('.') + 1)) + (level.equals("3.4") ? 0 : 1);
        Await.that("the login's entry")
                .untilAsserted(() -> assertThat(wired.applied()).isEqualTo(entry));
    }

    @Test
    void nestedTransactions() throws Exception {
        for (String inner : List.of(
                "compare { key: '%s' }",
                "success { request_range { key: '%s' } }",
                "failure { request_put { key: '%s' } }",
                "success { request_delete_range { key: '%s' } }")) {
            String nested = "success { request_txn { failure { request_txn { " + inner + " } } } }";
            assertThat(txn(user, nested.formatted("mine"))).isEqualTo(OK);
            assertThat(txn(user, nested.formatted("secret"))).isEqualTo(DENIED);
            assertThat(txn(Caller.ANONYMOUS, nested.formatted("secret"))).isEqualTo(NOBODY);
        }
    }

    @Test
    void previousValues() throws Exception {
        assertThat(put(user, "key: 'drop'")).isEqualTo(OK);
        assertThat(put(user, "key: 'drop' prev_kv: true")).isEqualTo(DENIED);
        assertThat(call(requests::deleteRange, user, DeleteRangeRequest.class, "key: 'drop' prev_kv: true"))
                .isEqualTo(DENIED);
        assertThat(txn(user, "success { request_put { key: 'drop' prev_kv: true } }"))
                .isEqualTo(DENIED);
        assertThat(txn(user, "success { request_delete_range { key: 'drop' prev_kv: true } }"))
                .isEqualTo(DENIED);
    }

    /** etcd refuses this on the member that was asked, and applies it on the others. */
    @Test
    void aForbiddenRangeBesideAPermittedPut() throws Exception {
        assertThat(
                        txn(
                                user,
                                "success { request_range { key: 'secret' } } success { request_put { key: 'mine' value: 'x' } }"))
                .isEqualTo(DENIED);
        assertThat(wired.get("mine")).isNotEqualTo("x");
    }

    @Test
    void theKeysOfALease() throws Exception {
        assertThat(put(user, "key: 'mine' lease: 1")).isEqualTo(DENIED);
        assertThat(txn(user, "success { request_put { key: 'mine' lease: 1 } }"))
                .isEqualTo(DENIED);
        assertThat(call(requests::revoke, user, LeaseRevokeRequest.class, "ID: 1"))
                .isEqualTo(DENIED);
        assertThat(call(requests::keepAlive, user, LeaseKeepAliveRequest.class, "ID: 1"))
                .isEqualTo(DENIED);
        assertThat(call(requests::timeToLive, user, LeaseTimeToLiveRequest.class, "ID: 1"))
                .isEqualTo(OK);
        assertThat(call(requests::timeToLive, user, LeaseTimeToLiveRequest.class, "ID: 1 keys: true"))
                .isEqualTo(DENIED);
        assertThat(call(requests::leases, user, LeaseLeasesRequest.class, "")).isEqualTo(DENIED);
        assertThat(call(requests::grant, Caller.ANONYMOUS, LeaseGrantRequest.class, "TTL: 9"))
                .isEqualTo(NOBODY);
    }

    @Test
    void openEndedWatches() throws Exception {
        assertThat(call(watches::authorize, user, WatchCreateRequest.class, "key: 'mine'"))
                .isEqualTo(OK);
        for (String watch : List.of("key: 'mine' range_end: '\\000'", "range_end: '\\000'", "range_end: 'z'", "")) {
            assertThat(call(watches::authorize, user, WatchCreateRequest.class, watch))
                    .isEqualTo(DENIED);
            assertThat(watches.mayWatch(user, TextFormat.parse(watch, WatchCreateRequest.class)))
                    .isFalse();
        }
    }

    @Test
    void maintenanceCalls() throws Exception {
        assertThat(call(requests::compact, user, CompactionRequest.class, "revision: 1"))
                .isEqualTo(DENIED);
        assertThat(call(requests::alarm, user, AlarmRequest.class, "action: ACTIVATE alarm: NOSPACE"))
                .isEqualTo(DENIED);
        assertThat(call(requests::moveLeader, user, MoveLeaderRequest.class, ""))
                .isEqualTo(DENIED);
        assertThat(call(requests::alarm, Caller.ANONYMOUS, AlarmRequest.class, ""))
                .isEqualTo(NOBODY);
        assertThat(call(requests::status, Caller.ANONYMOUS, StatusRequest.class, ""))
                .isEqualTo(NOBODY);
        assertThat(call(requests::list, Caller.ANONYMOUS, MemberListRequest.class, ""))
                .isEqualTo(NOBODY);
    }

    @Test
    void deletionsUnderTheSpaceAlarm() throws Exception {
        String alarm = " alarm: NOSPACE memberID: 1";
        assertThat(call(requests::alarm, Caller.LOCAL, AlarmRequest.class, "action: ACTIVATE" + alarm))
                .isEqualTo(OK);
        String outcome = call(requests::revoke, user, LeaseRevokeRequest.class, "ID: 1");
        assertThat(call(requests::alarm, Caller.LOCAL, AlarmRequest.class, "action: DEACTIVATE" + alarm))
                .isEqualTo(OK);
        assertThat(outcome).isEqualTo(DENIED);
    }

    @Test
    void namesThatProveNothing() throws Exception {
        assertThat(put(new Caller("", "root"), "key: 'secret'"))
                .as("without --client-cert-auth")
                .isEqualTo(NOBODY);
        assertThat(put(new Caller(Caller.LOCAL.token(), Caller.LOCAL.commonName()), "key: 'secret'"))
                .isEqualTo(NOBODY);
    }

    /** As when a member proposed it before it knew that authentication is enabled. */
    @Test
    void aNestedReadThatReachedTheLogUnchecked() throws Exception {
        FutureReply<TxnResponse> reply = new FutureReply<>();
        String entry = "txn { success { request_txn { success { request_range { key: 'secret' } } } } }";
        services.pipeline()
                .proposals()
                .propose(TextFormat.parse(entry, InternalRaftRequest.class).toBuilder(), TxnResponse.class, reply);
        assertThat(outcome(reply)).isEqualTo(NOBODY);
    }

    @FunctionalInterface
    private interface Method<Q, R> {
        void call(Caller caller, Q request, Reply<R> reply);
    }

    private String put(Caller caller, String text) throws Exception {
        return call(requests::put, caller, PutRequest.class, text);
    }

    private String txn(Caller caller, String text) throws Exception {
        return call(requests::txn, caller, TxnRequest.class, text);
    }

    private <Q extends Message, R extends Message> void manage(Class<Q> type, String text, R response)
            throws Exception {
        Method<Q, R> method =
                (caller, request, reply) -> services.auth().service().manage(caller, request, response, reply);
        assertThat(call(method, Caller.LOCAL, type, text)).isEqualTo(OK);
    }

    private static <Q extends Message, R> String call(Method<Q, R> method, Caller caller, Class<Q> type, String text)
            throws Exception {
        FutureReply<R> reply = new FutureReply<>();
        method.call(caller, TextFormat.parse(text, type), reply);
        return outcome(reply);
    }

    private static String outcome(FutureReply<?> reply) throws Exception {
        return reply.handle((response, failure) -> failure == null ? OK : failure.getMessage())
                .get(60, TimeUnit.SECONDS);
    }
}
