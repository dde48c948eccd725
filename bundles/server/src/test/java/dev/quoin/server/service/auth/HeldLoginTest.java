package dev.quoin.server.service.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.server.access.AuthorizationFilter;
import dev.quoin.server.access.Call;
import dev.quoin.server.access.Call.Kind;
import dev.quoin.server.access.FilterSettings;
import dev.quoin.server.access.filter.FilterChain;
import dev.quoin.server.access.login.Authenticators;
import dev.quoin.server.access.login.ExternalLogins;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.access.policy.Requirement;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.fixture.RecordedReply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A request whose caller logged in by an authenticator, and that waits for a required filter. */
class HeldLoginTest {
    private static final Duration LIFETIME = Duration.ofSeconds(10);
    private static final Map<String, Long> SERVICE = Map.of("service.id", 1L);

    private final ManualClock clock = new ManualClock();
    private final ManualExecutors executors = new ManualExecutors(clock);
    private final Authenticators authenticators = new Authenticators(new ManualExecutors(clock));
    private final FilterChain filters = new FilterChain(executors);
    private final Instant expires = Instant.ofEpochMilli(clock.wallMillis()).plus(LIFETIME);
    private Authorizer authorizer;
    private AuthorizationFilter filter;

    private final Authenticator asAlice = new Authenticator() {
        @Override
        public Optional<Authentication> checkToken(String token) {
            return Optional.of(new Authentication("alice", expires));
        }
    };

    @BeforeEach
    void open() throws Exception {
        MapStore store = new MapStore();
        AuthStore auth = new BucketAuthStores(clock).open(store, AuthOptions.DEFAULTS);
        for (String entry : List.of(
                "auth_user_add { name: 'root' options { no_password: true } }",
                "auth_user_add { name: 'alice' options { no_password: true } }",
                "auth_user_grant_role { user: 'root' role: 'root' }",
                "auth_enable {}")) {
            auth.apply(store.begin(), TextFormat.parse(entry, InternalRaftRequest.class), 1, CompatibilityLevel.V3_5);
        }
        ExternalLogins logins = new ExternalLogins(authenticators, false, clock::wallMillis, new MemoryBudget(8 << 20));
        logins.passwordless().load(store);
        authorizer = new Authorizer(auth, logins, () -> null, false, level -> true);
        filter = new AuthorizationFilter(
                authorizer, null, () -> 0, filters, new FilterSettings(() -> null), executors, Meters.NONE);
        authenticators.put(asAlice, SERVICE);
        filters.require(List.of("absent"));
    }

    @Test
    void isRefusedIfTheLoginExpiresMeanwhile() {
        RecordedReply<String> range = hold("Range");
        RecordedReply<String> watch = hold("Watch");
        clock.pass(LIFETIME);
        release();

        assertThat(range.failure()).isEqualTo(EtcdError.INVALID_AUTH_TOKEN.text());
        assertThat(watch.code()).isEqualTo(EtcdError.Code.UNAVAILABLE);
    }

    @Test
    void isServedAsItsUserIfTheAuthenticatorIsReplacedMeanwhile() {
        RecordedReply<String> range = hold("Range");
        authenticators.remove(SERVICE);
        authenticators.put(asAlice, Map.of("service.id", 2L));
        release();

        assertThat(range.response()).isEqualTo("alice");
    }

    /** Answers with the user as whom the request is served. */
    private RecordedReply<String> hold(String method) {
        Caller caller = new Caller("token", "");
        RecordedReply<String> reply = new RecordedReply<>();
        filter.admit(
                new Call(caller, method, RangeRequest.getDefaultInstance(), Kind.LOCAL_READ, Requirement.USER),
                reply,
                checked -> checked.done(authorizer.identity(caller).user()));
        assertThat(reply.answered()).isFalse();
        return reply;
    }

    private void release() {
        filters.require(List.of());
        executors.pass(Duration.ofMillis(100));
    }
}
