package dev.quoin.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.Reply;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.AuthRoleDeleteRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGetRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.server.access.Call.Kind;
import dev.quoin.server.access.filter.FilterChain;
import dev.quoin.server.access.policy.Access;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.access.policy.Requirement;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.dispatch.Dispatcher;
import dev.quoin.server.dispatch.ScopedWatches;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.MapStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the filter does when permissions change while a read is under way. */
class AuthorizationFilterTest {
    private static final Map<String, Long> SERVICE = Map.of("service.id", 1L, "service.bundleid", 1L);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final MapStore store = new MapStore();
    private final FutureReply<String> client = new FutureReply<>();
    private final FilterChain filters = new FilterChain(new ThreadExecutors());
    private AuthStore auth;
    private AuthorizationFilter filter;

    @BeforeEach
    void open() throws Exception {
        auth = new BucketAuthStores(new ManualClock()).open(store, AuthOptions.DEFAULTS);
        filter = new AuthorizationFilter(
                new Authorizer(auth, () -> null, true, level -> true),
                null,
                () -> 0,
                filters,
                new FilterSettings(() -> null),
                new ThreadExecutors(),
                Meters.NONE);
        for (String name : List.of("root", "alice")) {
            apply("auth_user_add { name: '" + name + "' options { no_password: true } }");
            apply("auth_user_grant_role { user: '" + name + "' role: 'root' }");
        }
    }

    @AfterEach
    void close() {
        filters.remove(SERVICE);
        filter.close();
        auth.close();
    }

    @Test
    void aReadIsRefusedIfItsPermissionIsRevokedMeanwhile() throws Exception {
        apply("auth_enable {}");
        Reply<String> read = beginRead(new Caller("", "alice"));
        apply("auth_user_revoke_role { name: 'alice' role: 'root' }");
        read.done("secret");
        assertThatThrownBy(client::join).hasMessageContaining("permission denied");
    }

    @Test
    void aReadIsRefusedIfAuthenticationIsEnabledMeanwhile() throws Exception {
        Reply<String> read = beginRead(Caller.ANONYMOUS);
        apply("auth_enable {}");
        read.done("secret");
        assertThatThrownBy(client::join).hasMessageContaining("user name is empty");
    }

    @Test
    void aReadSurvivesAChangeThatDoesNotConcernIt() throws Exception {
        apply("auth_enable {}");
        Reply<String> read = beginRead(new Caller("", "alice"));
        apply("auth_role_add { name: 'other' }");
        read.done("value");
        assertThat(client).isCompletedWithValue("value");
    }

    @Test
    void noFilterStandsBetweenRootAndTheWaysToEndIt() throws Exception {
        apply("auth_enable {}");
        filters.put(
                request -> {
                    throw new IllegalStateException("broken");
                },
                SERVICE);
        Caller root = new Caller("", "root");
        String setting = "key: '_quoin/filters/a'";

        assertThat(write(root, TextFormat.parse(setting, PutRequest.class))).isCompleted();
        String role = "role: 'quoin-filters'";
        assertThat(write(root, TextFormat.parse(role, AuthRoleGetRequest.class)))
                .isCompleted();
        assertThat(write(root, TextFormat.parse(role, AuthRoleDeleteRequest.class)))
                .isCompleted();
        assertThat(write(root, null)).isCompleted();
        assertThat(write(Caller.LOCAL, PutRequest.getDefaultInstance())).isCompleted();
        String mixed = "success { request_put { " + setting + " } } failure { request_put { key: 'other' } }";
        assertThat(write(root, TextFormat.parse(mixed, TxnRequest.class)))
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withMessageContaining("request filter");
    }

    @Test
    void aWriteIsRefusedIfItsPermissionIsRevokedWhileAFilterRuns() throws Exception {
        apply("auth_enable {}");
        CompletableFuture<Boolean> revoked = new CompletableFuture<>();
        filters.put(request -> revoked.join(), SERVICE);
        FutureReply<String> write = write(new Caller("", "alice"), PutRequest.getDefaultInstance());

        apply("auth_user_revoke_role { name: 'alice' role: 'root' }");
        revoked.complete(true);

        assertThat(write).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("permission denied");
    }

    @Test
    void onlyRootWritesFilterSettingsWhileTheirRoleExists() throws Exception {
        apply("auth_enable {}");
        apply("auth_user_revoke_role { name: 'alice' role: 'root' }");
        String nested = "failure { request_txn { success { request_put { key: '_quoin/filters/a' } } } }";
        TxnRequest txn = TextFormat.parse(nested, TxnRequest.class);
        Call ofAlice = new Call(new Caller("", "alice"), "Txn", txn, Kind.of(txn), Requirement.USER);
        assertThat(filter.refusal(ofAlice)).isNull();

        apply("auth_role_add { name: 'quoin-filters' }");
        assertThat(filter.refusal(ofAlice)).hasMessageContaining("permission denied");
        assertThat(filter.refusal(new Call(new Caller("", "root"), "Txn", txn, Kind.of(txn), Requirement.USER)))
                .isNull();
    }

    private FutureReply<String> write(Caller caller, @Nullable Message request) {
        FutureReply<String> reply = new FutureReply<>();
        filter.admit(
                new Call(caller, "Put", request, Kind.WRITE, Access::root), reply, checked -> checked.done("served"));
        return reply;
    }

    /** A default method that was left to the interface would never reach the member. */
    @ParameterizedTest
    @ValueSource(classes = {Dispatcher.class, ScopedWatches.class})
    void everyMethodOfARequestInterfaceIsDispatched(Class<?> dispatcher) {
        assertThat(dispatcher.getMethods()).noneMatch(java.lang.reflect.Method::isDefault);
    }

    private Reply<String> beginRead(Caller caller) {
        List<Reply<String>> admitted = new ArrayList<>();
        Requirement read = access -> access.read(ByteString.copyFromUtf8("k"), ByteString.EMPTY);
        filter.admit(new Call(caller, "Range", null, Kind.LOCAL_READ, read), client, admitted::add);
        assertThat(admitted).hasSize(1);
        return admitted.get(0);
    }

    private void apply(String entry) throws Exception {
        auth.apply(store.begin(), TextFormat.parse(entry, InternalRaftRequest.class), 1, CompatibilityLevel.V3_5);
    }
}
