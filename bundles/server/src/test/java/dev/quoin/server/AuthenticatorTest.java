package dev.quoin.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthEnableResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleResponse;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.etcdserverpb.LeaseLeasesRequest;
import dev.quoin.rpc.etcdserverpb.LeaseLeasesResponse;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.WiredPeers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins through an authenticator on two whole members, with each kind of etcd's own tokens. Only the second allows root. */
@ParameterizedClass
@ValueSource(strings = {"simple", "jwt,sign-method=HS256,ttl=1h"})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AuthenticatorTest {
    private static final Map<String, Long> SERVICE = Map.of("service.id", 1L);
    private static final Map<String, Object> BEFORE_IT = Map.of("service.id", 2L, "service.ranking", 1);
    private static final String INVALID = EtcdError.INVALID_AUTH_TOKEN.text();
    private static final String FAILED = EtcdError.AUTH_FAILED.text();

    @Parameter
    private String tokens;

    private final List<WiredMember> members = new ArrayList<>();
    private WiredMember first;
    private WiredMember second;

    /** Accepts the token {@code of:USER}, and the password {@code as USER} with any name. */
    private static final class ByName implements Authenticator {
        @Override
        public Optional<Authentication> checkToken(String token) {
            return after("of:", token);
        }

        @Override
        public Optional<Authentication> checkPassword(String name, String password) {
            return after("as ", password);
        }

        private static Optional<Authentication> after(String prefix, String text) {
            return Optional.of(text)
                    .filter(given -> given.startsWith(prefix))
                    .map(given -> new Authentication(
                            given.substring(prefix.length()), Instant.now().plusSeconds(3_600)));
        }
    }

    @BeforeParameterizedClassInvocation(injectArguments = false)
    void start(@TempDir Path directory) throws Exception {
        Path key = Files.writeString(directory.resolve("key"), "a key for the tokens of this test alone");
        WiredPeers network = new WiredPeers(new SystemClock());
        // A user without a password needs the cluster's version.
        network.answers = request -> request.path().equals("/version")
                ? new PeerResponse(200, Map.of(), "{\"etcdserver\": \"3.4.23\"}".getBytes(UTF_8))
                : new PeerResponse(404, Map.of(), new byte[0]);
        for (String name : List.of("a", "b")) {
            Map<String, Object> settings = WiredMember.settings(name, "a=http://a:1,b=http://b:1");
            settings.put("election$_$timeout", 2_000L);
            settings.put("bcrypt$_$cost", 4L);
            settings.put("auth$_$token", tokens.equals("simple") ? tokens : tokens + ",priv-key=" + key);
            settings.put("authenticator$_$allow$_$root", name.equals("b"));
            members.add(WiredMember.startWithAuth(new CrashableDisk(), network, settings));
        }
        for (WiredMember member : members) {
            member.ready.get(60, SECONDS);
            member.authenticators.put(new ByName(), SERVICE);
        }
        first = members.get(0);
        second = members.get(1);
        Await.until(
                "the cluster version",
                () -> first.member.state().membership().clusterVersion().equals("3.4.0"));
        for (String user : List.of(
                "name: 'root' password: 'r'",
                "name: 'alice' options { no_password: true }",
                "name: 'bob' password: 'p'")) {
            manage(TextFormat.parse(user, AuthUserAddRequest.class), AuthUserAddResponse.getDefaultInstance());
        }
        manage(
                TextFormat.parse("user: 'root' role: 'root'", AuthUserGrantRoleRequest.class),
                AuthUserGrantRoleResponse.getDefaultInstance());
        manage(AuthEnableRequest.getDefaultInstance(), AuthEnableResponse.getDefaultInstance());
        // Until then the second member may not have applied that authentication is enabled.
        login(second, "root", "r");
    }

    @AfterParameterizedClassInvocation
    void stop() {
        for (WiredMember member : members) {
            member.authenticators.remove(SERVICE);
            member.close();
        }
        members.clear();
    }

    @Test
    void aBearerTokenStaysTheTokenOnEveryMember() throws Exception {
        assertThat(login(first, "any", "of:alice")).isEqualTo("of:alice");
        assertThat(user(second, "of:alice")).isEqualTo("alice");
        assertThat(user(first, "Bearer of:alice")).isEqualTo("alice");
        assertThat(user(first, "other")).isEqualTo(INVALID);
        assertThat(login(first, "bob", "other")).isEqualTo(FAILED);
    }

    @Test
    void aPasswordBecomesATokenThatTheOtherMemberKnowsAtOnce() throws Exception {
        for (WiredMember issuer : members) {
            String token = login(issuer, "any", "as alice");
            assertThat(token).doesNotContain("alice");
            assertThat(List.of(user(second, token), user(first, token))).containsOnly("alice");
            assertThat(first.member.services().auth().service().loginMillisLeft(new Caller(token, "")))
                    .isBetween(1L, 3_600_000L);
        }
    }

    @Test
    void aUserWithAPasswordCannotBeNamed() throws Exception {
        for (WiredMember member : members) {
            assertThat(login(member, "bob", "of:bob")).isEqualTo(FAILED);
            assertThat(login(member, "bob", "as bob")).isEqualTo(FAILED);
            assertThat(user(member, "of:bob")).isEqualTo(INVALID);
        }
    }

    @Test
    void rootNeedsTheSettingOfTheMemberThatIsCalled() throws Exception {
        for (String password : List.of("of:root", "as root")) {
            assertThat(login(first, "root", password)).isEqualTo(FAILED);
            String token = login(second, "root", password);
            assertThat(user(second, token)).isEqualTo("root");
            assertThat(user(first, token)).isEqualTo(INVALID);
        }
    }

    @Test
    void aMemberWithoutTheAuthenticatorAcceptsNoneOfItsLogins() throws Exception {
        List<String> issued = List.of(login(first, "any", "of:alice"), login(first, "any", "as alice"));
        first.authenticators.remove(SERVICE);
        try {
            for (String token : issued) {
                assertThat(user(first, token)).isEqualTo(INVALID);
            }
            assertThat(login(first, "any", "as alice")).isEqualTo(FAILED);
        } finally {
            first.authenticators.put(new ByName(), SERVICE);
        }
        for (String token : issued) {
            assertThat(user(first, token)).isEqualTo("alice");
        }
    }

    @Test
    void etcdsOwnPasswordsAndTokensNeverWaitForAnAuthenticator() throws Exception {
        CompletableFuture<String> asked = new CompletableFuture<>();
        first.authenticators.put(
                new Authenticator() {
                    @Override
                    public Optional<Authentication> checkToken(String token) {
                        asked.complete(token);
                        return Optional.empty();
                    }
                },
                BEFORE_IT);
        try {
            for (WiredMember issuer : members) {
                String token = login(issuer, "bob", "p");
                assertThat(user(first, token)).isEqualTo("bob");
                assertThat(first.member.services().auth().service().loginMillisLeft(new Caller(token, "")))
                        .isEqualTo(Long.MAX_VALUE);
                String unknown = (token.startsWith("x") ? "y" : "x") + token.substring(1);
                assertThat(user(first, unknown)).isEqualTo(INVALID);
            }
            assertThat(asked).isNotDone();
            assertThat(user(first, "other")).isEqualTo(INVALID);
            assertThat(asked).isCompletedWithValue("other");
        } finally {
            first.authenticators.remove(BEFORE_IT);
        }
    }

    /** The token, or the error. */
    private static String login(WiredMember member, String name, String password) throws Exception {
        FutureReply<AuthenticateResponse> reply = new FutureReply<>();
        AuthenticateRequest.Builder request = AuthenticateRequest.newBuilder().setName(name);
        member.requests().authenticate(request.setPassword(password).build(), reply);
        return reply.handle((response, failure) -> failure == null ? response.getToken() : failure.getMessage())
                .get(60, SECONDS);
    }

    /** The user of a request that is served without a read index, or the error. */
    private static String user(WiredMember member, String token) throws Exception {
        Caller caller = new Caller(token, "");
        FutureReply<LeaseLeasesResponse> reply = new FutureReply<>();
        member.requests().leases(caller, LeaseLeasesRequest.getDefaultInstance(), reply);
        return reply.handle((response, failure) -> failure == null
                        ? member.member.services().auth().service().user(caller)
                        : failure.getMessage())
                .get(60, SECONDS);
    }

    private <R extends Message> void manage(Message request, R response) throws Exception {
        FutureReply<R> reply = new FutureReply<>();
        first.requests().manage(Caller.LOCAL, request, response, reply);
        reply.get(60, SECONDS);
    }
}
