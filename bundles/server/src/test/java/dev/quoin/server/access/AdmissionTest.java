package dev.quoin.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.quoin.api.auth.AuditLog;
import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.raft.ReadState;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.server.access.Call.Kind;
import dev.quoin.server.access.filter.FilterChain;
import dev.quoin.server.access.login.Authenticators;
import dev.quoin.server.access.login.ExternalLogins;
import dev.quoin.server.access.policy.AbsentAuthStore;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.access.policy.Requirement;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.RecordedReply;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.RequestIds;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who passes the {@link AuthorizationFilter}, and what the audit log is told. Alice may read and write the key "a". */
class AdmissionTest {
    private static final Caller ALICE = new Caller("", "alice");
    private static final String DENIED = EtcdError.PERMISSION_DENIED.text();
    private static final String INVALID_TOKEN = EtcdError.INVALID_AUTH_TOKEN.text();
    private static final String SERVED = "served";
    private static final String REVOKE = "auth_user_revoke_role { name: 'alice' role: 'r' }";
    private static final Map<String, Long> SERVICE = Map.of("service.id", 1L, "service.bundleid", 1L);
    private static final long APPLIED = 10;

    private final ManualClock clock = new ManualClock();
    private final ManualExecutors executors = new ManualExecutors(clock);
    private final ScriptedLoop leader = new ScriptedLoop();
    private final AppliedIndex applied = new AppliedIndex(APPLIED);
    private final ReadIndexes reads =
            new ReadIndexes(leader.loop, applied, new RequestIds(ScriptedLoop.ID, 0), clock, 7_000, Meters.NONE);
    private final Authenticators authenticators = new Authenticators(executors);
    private final FilterChain filters = new FilterChain(executors);
    private final List<String> audited = new ArrayList<>();
    private KeyValueState state;
    private AuthOptions options;
    private AuthStore auth;
    private AuthorizationFilter filter;
    private Path secret;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        secret = Files.writeString(directory.resolve("secret"), "first");
        options = new AuthOptions("jwt,sign-method=HS256,priv-key=" + secret, 300, 4, true, "");
        state = new KeyValueState(clock);
        auth = new BucketAuthStores(clock).open(state.store, options);
        AuditLog log = (user, action, target, error) -> audited.add(String.join("|", user, action, target, error));
        AuthStore withLog = (AuthStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {AuthStore.class},
                (proxy, method, arguments) ->
                        method.getName().equals("auditLog") ? log : method.invoke(auth, arguments));
        ExternalLogins logins = new ExternalLogins(authenticators, false, clock::wallMillis, new MemoryBudget(8 << 20));
        filter = new AuthorizationFilter(
                new Authorizer(withLog, logins, () -> null, true, level -> true),
                reads,
                () -> APPLIED,
                filters,
                new FilterSettings(() -> state.keyValues),
                executors,
                Meters.NONE);
        apply("auth_user_add { name: 'root' options { no_password: true } }");
        apply("auth_user_grant_role { user: 'root' role: 'root' }");
        apply("auth_user_add { name: 'alice' password: 'pw' }");
        apply("auth_role_add { name: 'r' }");
        apply("auth_role_grant_permission { name: 'r' perm { permType: READWRITE key: 'a' } }");
        apply("auth_user_grant_role { user: 'alice' role: 'r' }");
        apply("auth_enable {}");
    }

    @AfterEach
    void close() throws IOException {
        filter.close();
        auth.close();
        state.close();
        leader.close();
    }

    @Test
    void aSerializableReadIsDecidedWithoutTheLeader() {
        assertThat(admit(get(ALICE, "a")).response()).isEqualTo(SERVED);
        assertThat(admit(get(ALICE, "b")).failure()).isEqualTo(DENIED);
        assertThat(audited).containsExactly("alice|Range|key:\"b\"|" + DENIED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ""    | ""    | key: 'health' range_end: 'health\\000' count_only: true | false
            ""    | alice | key: 'health' range_end: 'health\\000' count_only: true | false
            wrong | ""    | key: 'health' range_end: 'health\\000' count_only: true | true
            ""    | ""    | key: 'health' range_end: 'health\\000'                  | true
            ""    | ""    | key: 'health' range_end: 'z' count_only: true           | true
            ""    | ""    | key: 'b' range_end: 'health\\000' count_only: true      | true
            """)
    void aClientsCheckOfTheMemberIsDeniedWithoutARecord(String token, String name, String read, boolean recorded)
            throws Exception {
        RangeRequest request = TextFormat.parse(read + " serializable: true", RangeRequest.class);
        assertThat(admit(Call.range(new Caller(token, name), "Range", request)).failure())
                .isNotEmpty();
        assertThat(audited).hasSize(recorded ? 1 : 0);
    }

    @Test
    void aWriteIsRefusedOnlyAfterTheMemberHasCaughtUp() throws Exception {
        RecordedReply<String> refused = admit(put("b"));
        assertThat(refused.answered()).isFalse();
        catchUp();
        assertThat(refused.failure()).isEqualTo(DENIED);

        RecordedReply<String> granted = admit(put("b"));
        apply("auth_user_grant_role { user: 'alice' role: 'root' }");
        catchUp();
        assertThat(granted.response()).isEqualTo(SERVED);
    }

    @Test
    void aMemberThatLagsDoesNotProposeWhatAFormerAdministratorAsks() throws Exception {
        apply("auth_user_grant_role { user: 'alice' role: 'root' }");
        RecordedReply<String> reply = admit(new Call(ALICE, "MemberAdd", null, Kind.WRITE, Requirement.ROOT));
        assertThat(reply.answered()).isFalse();

        apply("auth_user_revoke_role { name: 'alice' role: 'root' }");
        catchUp();
        assertThat(reply.failure()).isEqualTo(DENIED);
    }

    @ParameterizedTest
    @ValueSource(longs = {APPLIED, APPLIED + 1})
    void aTokenFromEntriesThatAreNotAppliedWaitsForThem(long index) throws Exception {
        apply("auth_disable {}");
        RecordedReply<String> reply = admit(get(new Caller("abcdefghijklmnop." + index, ""), "b"));
        assertThat(reply.answered()).isFalse();
        apply("auth_enable {}");
        catchUp();
        assertThat(reply.failure()).isEqualTo(INVALID_TOKEN);
    }

    @Test
    void aJwtOfAnotherMemberIsVerifiedAndHasOnlyItsUsersPermissions() throws Exception {
        String token = jwtOfAnotherMember("1m");
        assertThat(admit(get(new Caller(token, ""), "b")).failure()).isEqualTo(DENIED);
        assertThat(admit(get(new Caller("Bearer " + token, ""), "a")).response())
                .isEqualTo(SERVED);
        assertThat(admit(get(new Caller(token + "AAAA", "root"), "a")).failure())
                .isEqualTo(INVALID_TOKEN);
    }

    @Test
    void aReplacedSigningKeyEndsThoughNobodyLogsIn() throws Exception {
        Caller caller = new Caller(jwtOfAnotherMember("100h"), "");
        assertThat(admit(get(caller, "a")).response()).isEqualTo(SERVED);
        filter.reloadKeys();
        Files.writeString(secret, "second");
        filter.reloadKeys();
        clock.pass(Duration.ofMinutes(5));
        assertThat(admit(get(caller, "a")).failure()).isEqualTo(INVALID_TOKEN);
    }

    @Test
    void aLoginThatExpiresWhileAFilterRunsIsRefused() {
        Instant expires = Instant.ofEpochMilli(clock.wallMillis() + 15);
        authenticators.put(
                new Authenticator() {
                    @Override
                    public Optional<Authentication> checkToken(String token) {
                        return Optional.of(new Authentication("alice", expires, "one of several"));
                    }
                },
                SERVICE);
        filters.put(request -> clock.pass(Duration.ofMillis(10)), SERVICE);
        Call call = get(new Caller("external", ""), "a");
        assertThat(admit(call).response()).isEqualTo(SERVED);
        assertThat(admit(call).failure()).isEqualTo(INVALID_TOKEN);
    }

    @Test
    void onlyRootBypassesTheFiltersForTheirSettings() throws Exception {
        List<String> filtered = new ArrayList<>();
        filters.put(request -> filtered.add(request.user()), SERVICE);
        PutRequest put = TextFormat.parse("key: '_quoin/filters/a'", PutRequest.class);
        for (Caller caller : List.of(ALICE, new Caller("", "root"))) {
            assertThat(admit(new Call(caller, "Put", put, Kind.WRITE, Requirement.USER))
                            .response())
                    .isEqualTo(SERVED);
        }
        assertThat(filtered).containsExactly("alice");
    }

    @Test
    void aWriteIsAuditedWithItsOutcomeAndWithoutItsValue() throws Exception {
        admit(put("a"));
        filter.admit(put("a"), new RecordedReply<String>(), reply -> reply.failed(new MemberException("full")));
        assertThat(audited).containsExactly("alice|Put|key:\"a\"|", "alice|Put|key:\"a\"|full");
    }

    @Test
    void theAuditLogNamesNestedKeysAndUsersButNoSecrets() throws Exception {
        String txn = "success { request_put { key: 'a' value: 'secret' lease: 255 } }";
        assertThat(AuditTargets.of(TextFormat.parse(txn, TxnRequest.class)))
                .isEqualTo("success:<request_put:<key:\"a\" lease:ff > >");
        String user = "name: 'bob' password: 'secret' hashedPassword: 'secret'";
        assertThat(AuditTargets.of(TextFormat.parse(user, AuthUserAddRequest.class)))
                .isEqualTo("name:\"bob\"");
    }

    @Test
    void theKeysOfALeaseAreShownOnlyIfAllAreReadable() throws Exception {
        Call call = new Call(ALICE, "LeaseTimeToLive", null, Kind.READ, Requirement.USER);
        for (var keys : Map.of("keys: 'a'", "", "keys: ['a', 'b']", DENIED).entrySet()) {
            RecordedReply<LeaseTimeToLiveResponse> reply = new RecordedReply<>();
            filter.readableKeys(call, reply).done(TextFormat.parse(keys.getKey(), LeaseTimeToLiveResponse.class));
            assertThat(reply.answered()).isTrue();
            assertThat(reply.failure()).isEqualTo(keys.getValue());
        }
    }

    @Test
    void aResponseInPiecesIsWithheldIfItsPermissionIsRevokedMeanwhile() throws Exception {
        RecordedReply<String> client = new RecordedReply<>();
        List<Reply<String>> admitted = new ArrayList<>();
        filter.admit(get(ALICE, "a"), client, admitted::add);
        apply(REVOKE);
        AtomicBoolean closed = new AtomicBoolean();
        admitted.get(0).doneInPieces(1, new Pieces<>() {
            @Override
            public void next(Reply<ByteString> piece) {
                throw new AssertionError("a piece was asked for");
            }

            @Override
            public boolean finished() {
                return false;
            }

            @Override
            public void close() {
                closed.set(true);
            }
        });
        assertThat(client.failure()).isEqualTo(DENIED);
        assertThat(closed).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            request_put { key: 'a' }                                       | false | false
            request_delete_range { key: '_quoin/filters/a' }               | true  | true
            request_delete_range { key: '_' range_end: 'a' }               | false | true
            request_delete_range { key: '_' range_end: '\\0' }             | false | true
            request_delete_range { key: '_' range_end: '_quoin/filters/' } | false | false
            request_delete_range { key: 'a' range_end: '\\0' }             | false | false
            """)
    void onlyRootDeletesFilterSettings(String op, boolean refusedWithout, boolean refusedWith) throws Exception {
        apply("auth_role_add { name: 'quoin-filters' }");
        TxnRequest txn = TextFormat.parse("success { " + op + " }", TxnRequest.class);
        Call call = new Call(ALICE, "Txn", txn, Kind.of(txn), Requirement.USER);
        assertThat(filter.refusal(call) != null).as("without settings").isEqualTo(refusedWithout);
        state.put("_quoin/filters/a", "v");
        assertThat(filter.refusal(call) != null).as("with settings").isEqualTo(refusedWith);
    }

    @Test
    void withoutTheAuthBundleProtectedDataIsNotOpened() throws Exception {
        String reason = "authentication is enabled in this cluster";
        assertThatThrownBy(() -> AbsentAuthStore.open(state.store)).hasMessageStartingWith(reason);
        try (BackendSnapshot image = state.store.pin()) {
            assertThatThrownBy(() -> AbsentAuthStore.refuseEnabled(image)).hasMessageStartingWith(reason);
        }
        apply("auth_disable {}");
        assertThat(AbsentAuthStore.open(state.store).state().revision())
                .isEqualTo(auth.state().revision());
    }

    private String jwtOfAnotherMember(String ttl) throws Exception {
        try (AuthStore other = new BucketAuthStores(clock)
                .open(state.store, new AuthOptions(options.token() + ",ttl=" + ttl, 300, 4, true, ""))) {
            return other.login("alice", "pw").signedToken();
        }
    }

    private static Call get(Caller caller, String key) {
        return Call.range(
                caller,
                "Range",
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setSerializable(true)
                        .build());
    }

    private static Call put(String key) throws Exception {
        PutRequest put = TextFormat.parse("key: '" + key + "' value: 'secret'", PutRequest.class);
        return new Call(ALICE, "Put", put, Kind.WRITE, access -> access.put(put));
    }

    private RecordedReply<String> admit(Call call) {
        RecordedReply<String> reply = new RecordedReply<>();
        filter.admit(call, reply, checked -> checked.done(SERVED));
        return reply;
    }

    private void catchUp() throws InterruptedException {
        leader.settle();
        List<byte[]> questions = leader.raft.readContexts;
        reads.confirmed(new ReadState(APPLIED, questions.get(questions.size() - 1)));
    }

    private void apply(String entry) throws Exception {
        StoreTxn txn = state.store.begin();
        auth.apply(txn, TextFormat.parse(entry, InternalRaftRequest.class), 1, CompatibilityLevel.V3_5);
        txn.end();
    }
}
