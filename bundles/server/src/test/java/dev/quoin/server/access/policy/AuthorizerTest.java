package dev.quoin.server.access.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.mvcc.MvccTxn;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.itests.support.Seeds;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestHeader;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.server.fixture.KeyValueState;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The authorizer against one that looks at every key of a small universe, on random roles and nested transactions. */
class AuthorizerTest {
    private static final int SEEDS = 100;
    private static final int TXNS_PER_SEED = 100;
    private static final ByteString OPEN_END = ByteString.copyFrom(new byte[1]);
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final Caller USER = new Caller("", "user");

    /** The keys that requests and permissions name. */
    private static final List<ByteString> KEYS = Stream.of("\0", "a", "a\0", "b", "c", "c\0", "d", "ÿ")
            .map(ByteString::copyFromUtf8)
            .toList();

    /** These and one key in every gap between them, so that a range is covered exactly if all its keys here are. */
    private static final List<ByteString> UNIVERSE =
            KEYS.stream().flatMap(key -> Stream.of(key, key.concat(OPEN_END))).toList();

    private final List<Permission> granted = new ArrayList<>();
    private final Map<Long, List<ByteString>> leased = new HashMap<>();
    private Random random;

    @Test
    void agreesWithANaiveAuthorizer() throws Exception {
        int seeds = 0;
        int permitted = 0;
        for (long seed : Seeds.timed(SEEDS)) {
            permitted += run(seed);
            seeds++;
        }
        if (Seeds.given().isEmpty()) {
            assertThat(permitted / seeds).as("both outcomes are common").isBetween(10, 90);
        }
    }

    @Test
    void rootRevokesALeaseAtEveryVersionThoughRolesChangedMeanwhile() throws Exception {
        String otherChange = "auth_role_add { name: 'other' }";
        for (CompatibilityLevel version : CompatibilityLevel.values()) {
            assertThat(revocationAfter(otherChange, version)).as("%s", version).isNull();
            assertThat(revocationAfter("auth_user_delete { name: 'admin' }", version))
                    .as("%s", version)
                    .hasMessage(EtcdError.PERMISSION_DENIED.text());
        }
    }

    /** A JWT keeps the revision of its login. */
    @Test
    void rootsOldTokenIsRefusedBeforeARevocationIsProposedAtVersion34Alone() throws Exception {
        random = new Random(0);
        ManualClock clock = new ManualClock();
        try (KeyValueState state = new KeyValueState(clock);
                AuthStore store = new BucketAuthStores(clock).open(state.store, AuthOptions.DEFAULTS)) {
            setUp(state, store);
            Identity old = new Identity("root", store.state().revision());
            Function<CompatibilityLevel, Access> at =
                    rules -> new Access(store.state(), old, state.keyValues.lessor(), Access.Scope.FULL, rules);

            AuthStore withOldTokens = (AuthStore) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {AuthStore.class},
                    (proxy, method, arguments) ->
                            method.getName().equals("identify") ? old : method.invoke(store, arguments));
            Authorizer authorizer = new Authorizer(withOldTokens, () -> null, false, level -> true);
            apply(state, store, "auth_role_add { name: 'later' }");
            assertThat(authorizer.revoker(new Caller("token", "")).revision())
                    .isGreaterThan(store.state().revision());
            assertThatThrownBy(() -> at.apply(CompatibilityLevel.V3_4).revokeLease(1))
                    .hasMessage(EtcdError.AUTH_OLD_REVISION.text());
            assertThatCode(() -> at.apply(CompatibilityLevel.V3_4).revokeLease(2))
                    .as("without keys")
                    .doesNotThrowAnyException();
            assertThatCode(() -> at.apply(CompatibilityLevel.V3_5).revokeLease(1))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void aTransactionsResponseIsWithheldOnlyIfItsReadPermissionWasRevoked() throws Exception {
        withReader((state, store, authorizer) -> {
            InternalRaftRequest entry = readersEntry(store, "txn { success { request_range { key: 'a' } } }");
            apply(state, store, "auth_role_add { name: 'other' }");
            assertThat(authorizer.responseRefusal(entry)).isNull();
            apply(state, store, "auth_user_revoke_role { name: 'reader' role: 'reads' }");
            assertThat(authorizer.responseRefusal(entry)).hasMessage(EtcdError.PERMISSION_DENIED.text());
        });
    }

    @Test
    void theKeysOfALeaseAreCheckedWithoutSortingThem() throws Exception {
        withReader((state, store, authorizer) -> {
            List<String> calls = new ArrayList<>();
            Lessor recording = (Lessor) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Lessor.class}, (proxy, method, arguments) -> {
                        calls.add(method.getName());
                        return method.invoke(state.keyValues.lessor(), arguments);
                    });
            Identity reader = new Identity("reader", store.state().revision());
            Access access = new Access(store.state(), reader, recording, Access.Scope.FULL, CompatibilityLevel.V3_5);

            assertThatThrownBy(() -> access.writeLease(1)).hasMessage(EtcdError.PERMISSION_DENIED.text());
            assertThatThrownBy(access::readLeases).hasMessage(EtcdError.PERMISSION_DENIED.text());
            assertThat(calls).containsOnly("leases", "unorderedKeys");
        });
    }

    @Test
    void aLoggedRangeNeedsPermissionForAllOfItsKeys() throws Exception {
        withReader((state, store, authorizer) -> {
            assertThat(authorizer.refusalAtApply(readersEntry(store, "range { key: 'a' }")))
                    .isNull();
            assertThat(authorizer.refusalAtApply(readersEntry(store, "range { key: 'a' range_end: 'c' }")))
                    .hasMessage(EtcdError.PERMISSION_DENIED.text());
        });
    }

    @Test
    void aBackupNeedsTheArchiversRoleAndAllKeys() throws Exception {
        withReader((state, store, authorizer) -> {
            Caller reader = new Caller("", "reader");
            String denied = EtcdError.PERMISSION_DENIED.text();
            apply(state, store, "auth_role_add { name: 'quoin-archiver' }");
            apply(state, store, "auth_user_grant_role { user: 'reader' role: 'quoin-archiver' }");
            assertThat(authorizer.refusal(store.state(), reader, Requirement.BACKUP))
                    .hasMessage(denied);
            apply(state, store, "auth_role_grant_permission { name: 'reads' perm { key: '\\0' range_end: '\\0' } }");
            assertThat(authorizer.refusal(store.state(), reader, Requirement.BACKUP))
                    .isNull();
            assertThat(authorizer.refusal(store.state(), reader, Requirement.ROOT))
                    .hasMessage(denied);
            apply(state, store, "auth_user_revoke_role { name: 'reader' role: 'quoin-archiver' }");
            assertThat(authorizer.refusal(store.state(), reader, Requirement.BACKUP))
                    .hasMessage(denied);
            assertThat(authorizer.refusal(store.state(), new Caller("", "root"), Requirement.BACKUP))
                    .isNull();
        });
    }

    @Test
    void onlyRootReadsOtherUsersAndTheirRoles() throws Exception {
        withReader((state, store, authorizer) -> {
            for (String name : List.of("root", "reader")) {
                Caller caller = new Caller("", name);
                assertThat(authorizer.refusal(store.state(), caller, access -> access.user("reader")))
                        .isNull();
                assertThat(authorizer.refusal(store.state(), caller, access -> access.role("reads")))
                        .isNull();
            }
            assertThat(authorizer.refusal(store.state(), USER, access -> access.user("reader")))
                    .hasMessage(EtcdError.PERMISSION_DENIED.text());
            assertThat(authorizer.refusal(store.state(), USER, access -> access.role("reads")))
                    .hasMessage(EtcdError.PERMISSION_DENIED.text());
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "put { key: 'a' }",
                "delete_range { key: 'a' }",
                "lease_revoke { ID: 1 }",
                "auth_enable {}",
                "auth_disable {}",
                "auth_user_add {}",
                "auth_user_delete {}",
                "auth_user_change_password {}",
                "auth_user_grant_role {}",
                "auth_user_revoke_role {}",
                "auth_role_add {}",
                "auth_role_delete {}",
                "auth_role_grant_permission {}",
                "auth_role_revoke_permission {}"
            })
    void everyWriteIsCheckedAgainWhenItIsApplied(String request) throws Exception {
        withReader((state, store, authorizer) -> {
            assertThat(authorizer.refusalAtApply(readersEntry(store, request)))
                    .hasMessage(EtcdError.PERMISSION_DENIED.text());
            apply(state, store, "auth_user_grant_role { user: 'reader' role: 'root' }");
            assertThat(authorizer.refusalAtApply(readersEntry(store, request))).isNull();
        });
    }

    @Test
    void aLoggedPutNeedsTheKeysOfItsLeaseAndTheCurrentAuthRevision() throws Exception {
        withReader((state, store, authorizer) -> {
            InternalRaftRequest old = readersEntry(store, "put { key: 'x' }");
            apply(state, store, "auth_role_grant_permission { name: 'reads' perm { permType: WRITE key: 'x' } }");
            assertThat(authorizer.refusalAtApply(readersEntry(store, "put { key: 'x' }")))
                    .isNull();
            assertThat(authorizer.refusalAtApply(old)).hasMessage(EtcdError.AUTH_OLD_REVISION.text());
            assertThat(authorizer.refusalAtApply(readersEntry(store, "put { key: 'x' lease: 1 }")))
                    .hasMessage(EtcdError.PERMISSION_DENIED.text());
        });
    }

    @Test
    void aTransactionsPutAndAnOldReadAreRefusedAtEveryVersion() throws Exception {
        withReader((state, store, latest) -> {
            InternalRaftRequest old = readersEntry(store, "range { key: 'a' }");
            apply(state, store, "auth_role_add { name: 'other' }");
            InternalRaftRequest put = readersEntry(store, "txn { success { request_put { key: 'a' } } }");
            for (CompatibilityLevel version : CompatibilityLevel.values()) {
                Authorizer authorizer = new Authorizer(store, () -> state.keyValues.lessor(), true, version::atLeast);
                assertThat(authorizer.refusalAtApply(old)).hasMessage(EtcdError.AUTH_OLD_REVISION.text());
                assertThat(authorizer.refusalAtApply(put)).hasMessage(EtcdError.PERMISSION_DENIED.text());
            }
        });
    }

    @Test
    void aCertificateGrantsNothingWithoutClientCertAuth() throws Exception {
        withReader((state, store, authorizer) -> {
            Authorizer without = new Authorizer(store, () -> state.keyValues.lessor(), false, level -> true);
            Caller root = new Caller("", "root");
            for (Requirement requirement : List.<Requirement>of(
                    Requirement.USER,
                    Requirement.ROOT,
                    Access::readLeases,
                    access -> access.user(""),
                    access -> access.revokeLease(2),
                    access -> access.readEach(List.of()))) {
                assertThat(authorizer.refusal(store.state(), root, requirement)).isNull();
                assertThat(without.refusal(store.state(), root, requirement)).hasMessage(EtcdError.USER_EMPTY.text());
            }
        });
    }

    private interface Scenario {
        void run(KeyValueState state, AuthStore store, Authorizer authorizer) throws Exception;
    }

    /** Runs a scenario with the user "reader", whose role "reads" may only read the key "a". */
    private void withReader(Scenario scenario) throws Exception {
        random = new Random(0);
        ManualClock clock = new ManualClock();
        try (KeyValueState state = new KeyValueState(clock);
                AuthStore store = new BucketAuthStores(clock).open(state.store, AuthOptions.DEFAULTS)) {
            setUp(state, store);
            apply(state, store, "auth_user_add { name: 'reader' options { no_password: true } }");
            apply(state, store, "auth_role_add { name: 'reads' }");
            apply(state, store, "auth_role_grant_permission { name: 'reads' perm { key: 'a' } }");
            apply(state, store, "auth_user_grant_role { user: 'reader' role: 'reads' }");
            scenario.run(state, store, new Authorizer(store, () -> state.keyValues.lessor(), true, level -> true));
        }
    }

    private static InternalRaftRequest readersEntry(AuthStore store, String request) throws Exception {
        String header =
                "header { username: 'reader' auth_revision: " + store.state().revision() + " } ";
        return TextFormat.parse(header + request, InternalRaftRequest.class);
    }

    /** The refusal of an administrator's revocation that is proposed before a change and applied after it. */
    private MemberException revocationAfter(String change, CompatibilityLevel version) throws Exception {
        random = new Random(0);
        ManualClock clock = new ManualClock();
        try (KeyValueState state = new KeyValueState(clock);
                AuthStore store = new BucketAuthStores(clock).open(state.store, AuthOptions.DEFAULTS)) {
            setUp(state, store);
            apply(state, store, "auth_user_add { name: 'admin' options { no_password: true } }");
            apply(state, store, "auth_user_grant_role { user: 'admin' role: 'root' }");
            Authorizer authorizer = new Authorizer(store, () -> state.keyValues.lessor(), true, version::atLeast);
            assertThat(authorizer.revoker(USER)).isEqualTo(authorizer.identity(USER));
            Identity admin = authorizer.revoker(new Caller("", "admin"));
            InternalRaftRequest.Builder entry = InternalRaftRequest.newBuilder();
            entry.getHeaderBuilder().setUsername(admin.user()).setAuthRevision(admin.revision());
            entry.getLeaseRevokeBuilder().setID(1);
            apply(state, store, change);
            return authorizer.refusalAtApply(entry.build());
        }
    }

    private static void apply(KeyValueState state, AuthStore store, String entry) throws Exception {
        StoreTxn txn = state.store.begin();
        store.apply(txn, TextFormat.parse(entry, InternalRaftRequest.class), 1, CompatibilityLevel.V3_4);
        txn.end();
    }

    private int run(long seed) throws Exception {
        random = new Random(seed);
        ManualClock clock = new ManualClock();
        int permitted = 0;
        try (KeyValueState state = new KeyValueState(clock);
                AuthStore store = new BucketAuthStores(clock).open(state.store, AuthOptions.DEFAULTS)) {
            setUp(state, store);
            Authorizer authorizer = new Authorizer(store, () -> state.keyValues.lessor(), true, level -> true);
            for (int i = 0; i < TXNS_PER_SEED; i++) {
                TxnRequest txn = txn(0);
                boolean expected = permits(txn);
                InternalRaftRequest entry = InternalRaftRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder()
                                .setUsername("user")
                                .setAuthRevision(store.state().revision()))
                        .setTxn(txn)
                        .build();
                boolean before = authorizer.refusal(store.state(), USER, access -> access.txn(txn)) == null;
                boolean atApply = authorizer.refusalAtApply(entry) == null;
                if (before != expected || atApply != expected) {
                    throw new AssertionError(
                            "-Dseed=" + seed + ": expected " + expected + " for " + txn + granted + leased);
                }
                permitted += expected ? 1 : 0;
            }
        }
        return permitted;
    }

    private void setUp(KeyValueState state, AuthStore store) throws Exception {
        granted.clear();
        StoreTxn txn = state.store.begin();
        List<String> entries = new ArrayList<>();
        for (String name : List.of("root", "user")) {
            entries.add("auth_user_add { name: '" + name + "' options { no_password: true } }");
        }
        entries.add("auth_user_grant_role { user: 'root' role: 'root' }");
        // A role for each permission, so that none replaces another; some roles are not the user's.
        for (int role = random.nextInt(12); role >= 0; role--) {
            Permission permission = Permission.newBuilder()
                    .setPermTypeValue(Math.min(2, random.nextInt(4)))
                    .setKey(key())
                    .setRangeEnd(end())
                    .build();
            entries.add("auth_role_add { name: 'r" + role + "' }");
            entries.add("auth_role_grant_permission { name: 'r" + role + "' perm { " + permission + " } }");
            if (random.nextInt(5) > 0) {
                entries.add("auth_user_grant_role { user: 'user' role: 'r" + role + "' }");
                granted.add(permission);
            }
        }
        entries.add("auth_enable {}");
        for (String entry : entries) {
            store.apply(txn, TextFormat.parse(entry, InternalRaftRequest.class), 1, CompatibilityLevel.V3_4);
        }
        int first = random.nextInt(KEYS.size() - 2);
        leased.putAll(Map.of(0L, List.of(), 1L, KEYS.subList(first, first + 2), 2L, List.of()));
        state.keyValues.lessor().grant(txn, 1, 600);
        MvccTxn puts = state.keyValues.begin(txn);
        leased.get(1L).forEach(key -> puts.put(key, key, 1));
        puts.end();
        txn.end();
    }

    private TxnRequest txn(int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        if (random.nextInt(4) == 0) {
            txn.addCompare(Compare.newBuilder().setKey(key()).setRangeEnd(end()));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            RequestOp.Builder op = random.nextBoolean() ? txn.addSuccessBuilder() : txn.addFailureBuilder();
            switch (random.nextInt(depth < 4 ? 6 : 3)) {
                case 0 -> op.getRequestRangeBuilder().setKey(key()).setRangeEnd(end());
                case 1 ->
                    op.getRequestPutBuilder()
                            .setKey(key())
                            .setPrevKv(random.nextBoolean())
                            .setLease(random.nextInt(3));
                case 2 ->
                    op.getRequestDeleteRangeBuilder()
                            .setKey(key())
                            .setRangeEnd(end())
                            .setPrevKv(random.nextBoolean());
                default -> op.setRequestTxn(txn(depth + 1));
            }
        }
        return txn.build();
    }

    private ByteString key() {
        return KEYS.get(random.nextInt(KEYS.size()));
    }

    private ByteString end() {
        return random.nextInt(3) == 0 ? ByteString.EMPTY : random.nextInt(4) == 0 ? OPEN_END : key();
    }

    private boolean permits(TxnRequest txn) {
        return txn.getCompareList().stream().allMatch(one -> may(Permission.Type.READ, one.getKey(), one.getRangeEnd()))
                && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .allMatch(this::permits);
    }

    private boolean permits(RequestOp op) {
        if (op.hasRequestRange()) {
            return may(
                    Permission.Type.READ,
                    op.getRequestRange().getKey(),
                    op.getRequestRange().getRangeEnd());
        } else if (op.hasRequestPut()) {
            PutRequest put = op.getRequestPut();
            return may(Permission.Type.WRITE, put.getKey(), ByteString.EMPTY)
                    && (!put.getPrevKv() || may(Permission.Type.READ, put.getKey(), ByteString.EMPTY))
                    && leased.get(put.getLease()).stream()
                            .allMatch(key -> may(Permission.Type.WRITE, key, ByteString.EMPTY));
        } else if (op.hasRequestDeleteRange()) {
            DeleteRangeRequest delete = op.getRequestDeleteRange();
            return may(Permission.Type.WRITE, delete.getKey(), delete.getRangeEnd())
                    && (!delete.getPrevKv() || may(Permission.Type.READ, delete.getKey(), delete.getRangeEnd()));
        }
        return permits(op.getRequestTxn());
    }

    /** A range's first key always counts, also where the range is empty. */
    private boolean may(Permission.Type type, ByteString first, ByteString end) {
        return UNIVERSE.stream()
                .filter(key -> key.equals(first) || contains(first, end, key))
                .allMatch(key -> granted.stream()
                        .filter(one -> one.getPermType() == type || one.getPermType() == Permission.Type.READWRITE)
                        .anyMatch(one -> contains(one.getKey(), one.getRangeEnd(), key)));
    }

    private static boolean contains(ByteString first, ByteString end, ByteString key) {
        if (end.isEmpty()) {
            return key.equals(first);
        }
        return ORDER.compare(first, key) <= 0 && (end.equals(OPEN_END) || ORDER.compare(key, end) < 0);
    }
}
