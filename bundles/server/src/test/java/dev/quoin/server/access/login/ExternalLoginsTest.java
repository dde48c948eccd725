package dev.quoin.server.access.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.access.filter.PluginBundles;
import dev.quoin.server.access.filter.PluginId;
import dev.quoin.server.access.filter.Selection;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.fixture.RecordedReply;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExternalLoginsTest {
    private static final Duration LIFETIME = Duration.ofMinutes(10);
    private static final Map<String, Object> FIRST = Map.of("service.id", 1L);

    private final ManualClock clock = new ManualClock();
    private final ManualExecutors executors = new ManualExecutors(clock);
    private boolean updating;
    private final Map<PluginId, Selection> declared = new HashMap<>();
    private PluginBundles.Status status = PluginBundles.Status.RUNNING;
    private final Authenticators authenticators = new Authenticators(executors, new PluginBundles.None() {
        @Override
        public String name(long bundleId) {
            return "example";
        }

        @Override
        public boolean updating() {
            return updating;
        }

        @Override
        public Status status(String bundle, Set<Long> bound) {
            return declared.isEmpty() ? status : Status.WAITING;
        }

        @Override
        public Map<PluginId, Selection> declared(Set<Long> bound) {
            return declared;
        }
    });
    private final MemoryBudget budget = new MemoryBudget(8 << 20);
    private final MapStore store = new MapStore();
    private final List<String> asked = new ArrayList<>();
    private final Map<String, Caller> streams = new HashMap<>();
    private ExternalLogins logins = new ExternalLogins(authenticators, false, clock::wallMillis, budget);
    private Instant expires = Instant.ofEpochMilli(clock.wallMillis()).plus(LIFETIME);
    private boolean declining;
    private AuthStore auth;

    /** Accepts {@code of:USER} and {@code of:USER:anything}. */
    private final Authenticator byName = new Authenticator() {
        @Override
        public Optional<Authentication> checkToken(String token) {
            asked.add(token);
            return token.startsWith("of:") && !declining
                    ? Optional.of(new Authentication(token.split(":", -1)[1], expires))
                    : Optional.empty();
        }
    };

    private final Authenticator broken = new Authenticator() {
        @Override
        public Optional<Authentication> checkToken(String token) throws IOException {
            throw new IOException("cannot check " + token);
        }
    };

    @BeforeEach
    void addUsers() throws Exception {
        auth = new BucketAuthStores(clock).open(store, AuthOptions.DEFAULTS);
        for (String name : List.of("root", "alice")) {
            apply("auth_user_add { name: '" + name + "' options { no_password: true } }");
        }
        apply("auth_user_grant_role { user: 'root' role: 'root' }");
        apply("auth_enable {}");
        authenticators.put(byName, FIRST);
    }

    @Test
    void aTokenIsCheckedOnceAMinuteAndEndsWhenItIsDeclined() {
        assertThat(use("of:alice").response()).isEqualTo("alice");
        clock.pass(Duration.ofMillis(ExternalLogins.RECHECK_MILLIS - 1));
        declining = true;
        assertThat(use("of:alice").response()).isEqualTo("alice");
        assertThat(asked).hasSize(1);

        clock.pass(Duration.ofMillis(1));
        assertThat(use("of:alice").response()).isEmpty();
    }

    @Test
    void aLoginEndsWhenItExpiresWhateverTheAuthenticatorSays() {
        clock.pass(LIFETIME.minusMillis(1));
        assertThat(use("of:alice").response()).isEqualTo("alice");
        assertThat(millisLeft("of:alice")).isEqualTo(1);

        clock.pass(Duration.ofMillis(1));
        assertThat(logins.identify(auth.state(), "of:alice")).isNull();
        assertThat(use("of:alice").response()).isEmpty();
        assertThat(millisLeft("of:alice")).isZero();
    }

    @Test
    void streamsEndWhenTheirUserIsDeleted() throws Exception {
        use("of:alice");
        apply("auth_user_delete { name: 'alice' }");
        assertThat(millisLeft("of:alice")).isZero();
    }

    @Test
    void streamsOutlastAFailingAuthenticatorAndEndWhenTheirTokenIsDeclined() {
        use("of:alice");
        declining = true;
        authenticators.put(broken, Map.of("service.id", 2L));
        clock.pass(Duration.ofMillis(ExternalLogins.RECHECK_MILLIS));
        assertThat(use("of:alice").code()).isEqualTo(EtcdError.Code.UNAVAILABLE);
        assertThat(millisLeft("of:alice")).isPositive();

        authenticators.remove(Map.of("service.id", 2L));
        // This call starts the check, whose result the next one sees.
        assertThat(millisLeft("of:alice")).isPositive();
        assertThat(millisLeft("of:alice")).isZero();
    }

    @Test
    void streamsOutlastTheEvictionOfTheirTokensAndAreStillChecked() {
        List<String> tokens = IntStream.range(0, 1_000)
                .mapToObj(i -> "of:alice:" + i + "x".repeat(1_000))
                .toList();
        for (String token : tokens) {
            use(token);
            assertThat(millisLeft(token)).isPositive();
        }
        assertThat(logins.isExternal(tokens.get(0))).isFalse();
        for (int minute = 0; minute < 2; minute++) {
            asked.clear();
            assertThat(tokens.stream().filter(token -> millisLeft(token) > 0).count())
                    .isEqualTo(1_000);
            assertThat(asked).isEmpty();
            clock.pass(Duration.ofMillis(ExternalLogins.RECHECK_MILLIS));
            declining = minute == 1;
            tokens.forEach(this::millisLeft);
        }
        assertThat(tokens).allMatch(token -> millisLeft(token) == 0);
    }

    @Test
    void theChecksOfManyStreamsLeaveRoomForRequests() {
        List<String> tokens = IntStream.range(0, 2 * ExternalLogins.STREAM_CHECKS_MAX)
                .mapToObj(i -> "of:alice:" + i)
                .toList();
        tokens.forEach(this::use);
        asked.clear();
        clock.pass(Duration.ofMillis(ExternalLogins.RECHECK_MILLIS));
        executors.busyPools();
        assertThat(tokens).allMatch(token -> millisLeft(token) > 0);
        executors.freePools();
        assertThat(asked).hasSize(ExternalLogins.STREAM_CHECKS_MAX);
    }

    @Test
    void aJwtThatOnlyResemblesEtcdsGoesToTheAuthenticators() {
        for (String claims : List.of(
                "{'username':'a','groups':['revision']}", "{'iss':'i','username':'a','revision':1}", "{'revision'")) {
            String encoded = Base64.getUrlEncoder()
                    .encodeToString(claims.replace('\'', '"').getBytes(UTF_8));
            assertThat(logins.needsCheck("e30." + encoded + ".c2ln")).as(claims).isTrue();
        }
    }

    @Test
    void anyInstantIsAnExpiry() {
        expires = Instant.MAX;
        assertThat(use("of:alice:1").response()).isEqualTo("alice");
        expires = Instant.MIN;
        assertThat(use("of:alice:2").response()).isEmpty();
    }

    @Test
    void theUserMustExistAndLackTheRootRoleAtEachUse() throws Exception {
        assertThat(use("of:root").response()).isEmpty();
        assertThat(use("of:bob").response()).isEmpty();
        assertThat(use("of:alice").response()).isEqualTo("alice");

        apply("auth_user_grant_role { user: 'alice' role: 'root' }");
        apply("auth_user_add { name: 'bob' options { no_password: true } }");
        assertThat(use("of:alice").response()).isEmpty();
        assertThat(use("of:bob").response()).isEqualTo("bob");
    }

    @Test
    void aLoginIsAdmittedOnlyForAnExistingUserWhoIsNotRoot() {
        String source = byName.getClass().getName();
        assertThat(List.of("alice", "bob", "root"))
                .filteredOn(user ->
                        logins.admits(auth.state(), new Grant(user, "", expires.toEpochMilli(), source, Grant.SESSION)))
                .containsExactly("alice");
    }

    @Test
    void aLoadedStoreTellsWhichUsersHaveAPassword() throws Exception {
        apply("auth_user_add { name: 'bob' password: 'p' }");
        logins = new ExternalLogins(authenticators, false, clock::wallMillis, budget);
        logins.passwordless().load(store);
        assertThat(List.of("alice", "bob"))
                .filteredOn(logins.passwordless()::contains)
                .containsExactly("alice");
    }

    @Test
    void theSettingAllowsRoot() {
        logins = new ExternalLogins(authenticators, true, clock::wallMillis, budget);
        assertThat(use("of:root").response()).isEqualTo("root");
    }

    @Test
    void whatAnAuthenticatorAcceptedEndsWithItsService() {
        use("of:alice");
        authenticators.remove(FIRST);
        assertThat(logins.identify(auth.state(), "of:alice")).isNull();

        declining = true;
        authenticators.put(byName, Map.of("service.id", 2L));
        assertThat(use("of:alice").response()).isEmpty();
    }

    @Test
    void whileAnAuthenticatorIsUpdatedItsCallersWaitAndAreThenToldToTryAgain() {
        use("of:alice");
        updating = true;
        authenticators.remove(FIRST);
        assertThat(logins.hasAuthenticators()).isTrue();
        assertThat(logins.identify(auth.state(), "of:alice")).isNull();
        RecordedReply<String> held = use("of:alice");
        executors.pass(Duration.ofMillis(Authenticators.HOLD_MILLIS));
        assertThat(held.code()).isEqualTo(EtcdError.Code.UNAVAILABLE);
        assertThat(use("of:alice").code()).isEqualTo(EtcdError.Code.UNAVAILABLE);

        authenticators.put(byName, Map.of("service.id", 2L));
        assertThat(use("of:alice").response()).isEqualTo("alice");
        assertThat(use("other").response()).isEmpty();
    }

    @Test
    void theNewVersionOfAnAuthenticatorAnswersTheCallsThatWaited() {
        updating = true;
        authenticators.remove(FIRST);
        RecordedReply<String> bearer = use("of:alice");
        RecordedReply<String> session = new RecordedReply<>();
        logins.awaitAuthenticator(
                session, () -> session.done(authenticators.states().values().toString()));
        executors.pass(Duration.ofSeconds(1));
        authenticators.put(byName, Map.of("service.id", 2L));
        executors.pass(Duration.ofMillis(Authenticators.REVIEW_MILLIS));

        assertThat(bearer.response()).isEqualTo("alice");
        assertThat(session.response()).isEqualTo("[active]");
    }

    @Test
    void anAuthenticatorThatStartsAfterTheMemberIsExpected() {
        authenticators.remove(FIRST);
        declared.put(new PluginId("example", "keys"), Selection.ALL);
        authenticators.expectDeclared();
        executors.pass(Duration.ofMinutes(1));
        assertThat(logins.hasAuthenticators()).isTrue();
        assertThat(use("of:alice").code()).isEqualTo(EtcdError.Code.UNAVAILABLE);

        authenticators.put(byName, Map.of("service.id", 2L, "component.name", "keys"));
        assertThat(use("of:alice").response()).isEqualTo("alice");
        assertThat(use("other").response()).isEmpty();
    }

    @Test
    void anAuthenticatorStaysExpectedWhenAnotherStarts() {
        declared.put(new PluginId("example", "keys"), Selection.ALL);
        authenticators.expectDeclared();
        authenticators.put(byName, Map.of("service.id", 2L, "component.name", "another"));
        assertThat(use("unknown").code()).isEqualTo(EtcdError.Code.UNAVAILABLE);
        assertThat(authenticators.states()).containsEntry("keys", "waiting").containsValue("active");
    }

    @Test
    void anExpectedAuthenticatorDoesNotHoldUpTheOthers() {
        declared.put(new PluginId("example", "keys"), Selection.ALL);
        authenticators.expectDeclared();
        assertThat(use("of:alice").response()).isEqualTo("alice");
    }

    @Test
    void aSessionAwaitsAnAuthenticatorThatLostAServiceUntilItsBundleIsStopped() {
        String secret = Sessions.newSecret();
        Grant grant = new Grant(
                "alice", "carol", expires.toEpochMilli(), byName.getClass().getName(), Grant.SESSION);
        logins.applySession(Sessions.entry(secret, grant).getAuthenticate(), 7);
        status = PluginBundles.Status.WAITING;
        authenticators.put(byName, Map.of("service.id", 1L, "component.id", 1L));
        authenticators.remove(FIRST);
        assertThat(logins.identify(auth.state(), secret + ".7")).isNull();
        assertThat(logins.awaitsAuthenticator(secret + ".7")).isTrue();
        assertThat(logins.awaitsAuthenticator(secret + ".8")).isFalse();

        status = PluginBundles.Status.REMOVED;
        executors.pass(Duration.ofMillis(Authenticators.REVIEW_MILLIS));
        assertThat(logins.awaitsAuthenticator(secret + ".7")).isFalse();
        assertThat(logins.hasAuthenticators()).isFalse();
    }

    @Test
    void anAuthenticatorThatAnUpdateDoesNotBringBackIsGone() {
        updating = true;
        authenticators.remove(FIRST);
        updating = false;
        executors.pass(Duration.ofMillis(Authenticators.GRACE_REVIEWS * Authenticators.REVIEW_MILLIS));
        assertThat(logins.hasAuthenticators()).isFalse();
        assertThat(use("of:alice").response()).isEmpty();
    }

    @Test
    void oneThatThrowsAcceptsNothingAndTheNextIsStillAsked() {
        authenticators.put(broken, Map.of("service.id", 2L, "service.ranking", 1));
        assertThat(use("of:alice").response()).isEqualTo("alice");

        RecordedReply<String> refused = use("secret");
        assertThat(refused.code()).isEqualTo(EtcdError.Code.UNAVAILABLE);
        assertThat(refused.failure()).contains(broken.getClass().getName()).doesNotContain("secret");
        assertThat(authenticators.counters())
                .filteredOn(counter -> counter.failures() > 0)
                .hasSize(1);
    }

    @Test
    void theHighestRankingIsAskedFirst() {
        Authenticator asAlice = new Authenticator() {
            @Override
            public Optional<Authentication> checkToken(String token) {
                return Optional.of(new Authentication("alice", expires));
            }
        };
        authenticators.put(asAlice, Map.of("service.id", 2L));
        assertThat(use("of:root:1").response()).isEmpty();
        authenticators.put(asAlice, Map.of("service.id", 2L, "service.ranking", 1));
        assertThat(use("of:root:2").response()).isEqualTo("alice");
    }

    @Test
    void requestsWithOneTokenShareACheckAndTheirNumberIsBounded() {
        executors.busyPools();
        List<RecordedReply<String>> waiting = new ArrayList<>();
        for (int i = 0; i < ExternalLogins.WAITING_MAX; i++) {
            waiting.add(use("of:alice"));
        }
        assertThat(use("of:alice").code()).isEqualTo(EtcdError.Code.UNAVAILABLE);

        executors.freePools();
        assertThat(waiting).allMatch(reply -> "alice".equals(reply.response()));
        assertThat(asked).hasSize(1);
        assertThat(use("of:alice:2").response()).isEqualTo("alice");
    }

    @Test
    void aCallWithoutAnAnswerFailsAfterFiveSecondsOrWhenTheAuthenticatorStops() {
        executors.busyPools();
        RecordedReply<String> late = use("of:alice");
        executors.pass(Duration.ofSeconds(5));
        assertThat(late.answered()).isFalse();
        executors.pass(Duration.ofMillis(250));
        assertThat(late.failure()).endsWith("did not answer in time");

        RecordedReply<String> orphaned = use("of:alice");
        authenticators.remove(FIRST);
        assertThat(orphaned.failure()).endsWith("has stopped");
        executors.freePools();
        assertThat(asked).isEmpty();
    }

    @Test
    void noAuthenticatorSeesATokenOfEtcdsOrOneThatFitsNoHeader() {
        // The claims are {"username":"a","revision":1}.
        String jwt = "e30.eyJ1c2VybmFtZSI6ImEiLCJyZXZpc2lvbiI6MX0.c2ln";
        for (String token : List.of(jwt, "abcdefghIJKLMNOP.17")) {
            assertThat(logins.needsCheck(token)).isFalse();
            assertThat(millisLeft(token)).isEqualTo(Long.MAX_VALUE);
        }
        String session = Sessions.newSecret() + Sessions.suffix(3);
        assertThat(List.of(session, "a b", "a\n", "x".repeat(TokenForms.CHARS_MAX + 1)))
                .noneMatch(logins::needsCheck);
    }

    @Test
    void aSessionIsKnownFromItsEntryWhichHoldsNoToken() {
        String secret = Sessions.newSecret();
        Grant grant = new Grant(
                "alice", "carol", expires.toEpochMilli(), byName.getClass().getName(), Grant.SESSION);
        InternalRaftRequest.Builder entry = Sessions.entry(secret, grant);
        assertThat(entry.toString()).doesNotContain(secret.substring(secret.length() - 16));

        assertThat(logins.applySession(entry.getAuthenticate(), 7)).isTrue();
        assertThat(use(secret + ".7").response()).isEqualTo("alice");
        assertThat(logins.subject(secret + ".7")).isEqualTo("carol");
        assertThat(use(secret + ".8").response()).isEmpty();
        assertThat(use(Sessions.newSecret() + ".7").response()).isEmpty();
        clock.pass(LIFETIME);
        assertThat(use(secret + ".7").response()).isEmpty();
    }

    @Test
    void acceptedTokensAreChargedAndBounded() {
        for (int i = 0; i < 1_000; i++) {
            use("of:alice:" + i + "x".repeat(1_000));
        }
        assertThat(budget.used()).isBetween(1L, budget.cacheBytesMax() / 2);
        logins.close();
        assertThat(budget.used()).isZero();
    }

    /** Asks for a stream that stays open, and so keeps its caller. */
    private long millisLeft(String token) {
        return logins.millisLeft(auth.state(), streams.computeIfAbsent(token, any -> new Caller(token, "")), token);
    }

    /** Answers with the user, which is empty for an invalid token. */
    private RecordedReply<String> use(String token) {
        RecordedReply<String> reply = new RecordedReply<>();
        Runnable identify = () -> {
            Identity identity = logins.identify(auth.state(), token);
            reply.done(identity == null ? "" : identity.user());
        };
        if (logins.needsCheck(token)) {
            logins.checkToken(auth.state(), token, reply, identify);
        } else {
            identify.run();
        }
        return reply;
    }

    private void apply(String entry) throws Exception {
        InternalRaftRequest request = TextFormat.parse(entry, InternalRaftRequest.class);
        auth.apply(store.begin(), request, 1, CompatibilityLevel.V3_5);
        logins.passwordless().applied(request);
    }
}
