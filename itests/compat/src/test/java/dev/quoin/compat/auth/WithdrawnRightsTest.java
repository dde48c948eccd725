package dev.quoin.compat.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.tls.TestCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Withdraws each kind of right under each interface. Nothing that is written afterwards arrives, and another user's watches go on. */
class WithdrawnRightsTest {
    private static final String BEFORE = "written-before";
    private static final String AFTER = "written-after";
    private static final String BYSTANDER = "bystander";

    enum Withdrawal {
        DELETED_USER,
        REVOKED_ROLE,
        DELETED_ROLE,
        REVOKED_PERMISSION,
        CHANGED_PASSWORD,
        REVOKED_CERTIFICATE,
        REMOVED_AUTHORITY,
        ENABLED_AUTHENTICATION;

        boolean ofCertificate() {
            return this == REVOKED_CERTIFICATE || this == REMOVED_AUTHORITY;
        }

        /** @param name of the user, its role and its keys */
        void carryOut(GuardedMember member, String name, TestCertificate certificate)
                throws IOException, GeneralSecurityException {
            switch (this) {
                case DELETED_USER -> {
                    member.v3("auth/user/delete", "{'name':'" + name + "'}");
                    member.v2("DELETE", "auth/users/" + name, "");
                }
                case REVOKED_ROLE -> {
                    member.v3("auth/user/revoke", "{'name':'" + name + "','role':'" + name + "'}");
                    member.v2("PUT", "auth/users/" + name, "{'user':'" + name + "','revoke':['" + name + "']}");
                }
                case DELETED_ROLE -> {
                    member.v3("auth/role/delete", "{'role':'" + name + "'}");
                    member.v2("DELETE", "auth/roles/" + name, "");
                }
                case REVOKED_PERMISSION -> member.revokePermission(name, name);
                case CHANGED_PASSWORD -> {
                    member.v3("auth/user/changepw", "{'name':'" + name + "','password':'other'}");
                    member.v2("PUT", "auth/users/" + name, "{'user':'" + name + "','password':'other'}");
                }
                case REVOKED_CERTIFICATE ->
                    member.replace(
                            "crl.pem",
                            member.authority.revocationPem(
                                    certificate.certificate().getSerialNumber()));
                case REMOVED_AUTHORITY -> member.replace("ca.pem", member.authority.chainPem());
                case ENABLED_AUTHENTICATION -> member.enableAuthentication();
            }
        }
    }

    @Nested
    class AtAMember extends Table {
        @Override
        Door open(Path directory) {
            return new Door(member.plain, member.secure, EnumSet.complementOf(EnumSet.of(Interface.CACHED_READS)));
        }
    }

    @Nested
    @Tag("long")
    class BehindTheGrpcProxy extends Table {
        private final List<Server> proxies = new ArrayList<>();

        @Override
        Door open(Path directory) throws IOException {
            return new Door(
                    "http://" + proxy(directory.resolve("plain"), List.of()),
                    "https://" + proxy(directory.resolve("secure"), member.tlsFlags),
                    EnumSet.of(Interface.GRPC, Interface.OBSERVE, Interface.JAVA_CLIENT, Interface.CACHED_READS));
        }

        private String proxy(Path directory, List<String> flags) throws IOException {
            String address = "127.0.0.1:" + Ports.free();
            List<String> words = new ArrayList<>(List.of(
                    "grpc-proxy",
                    "start",
                    "--listen-addr=" + address,
                    "--endpoints=" + member.plain,
                    "--advertise-client-url="));
            words.addAll(flags);
            Server proxy =
                    Server.of(Server.Kind.QUOIN, directory).commandLine(words).launch();
            proxies.add(proxy);
            proxy.awaitLine("started gRPC proxy");
            return address;
        }

        @AfterAll
        void stopProxies() {
            proxies.forEach(Server::close);
        }
    }

    /** Where the clients connect, and what they use there. */
    record Door(String plain, String secure, Set<Interface> interfaces) {}

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Table {
        GuardedMember member;
        private Door door;

        abstract Door open(Path directory) throws IOException;

        @BeforeAll
        void start(@TempDir Path directory) throws Exception {
            member = new GuardedMember(directory);
            member.addUser(
                    BYSTANDER,
                    EnumSet.allOf(Withdrawal.class).stream().map(Table::name).toArray(String[]::new));
            member.enableAuthentication();
            door = open(directory);
        }

        @AfterAll
        void stop() {
            member.close();
        }

        private static String name(Withdrawal withdrawal) {
            return withdrawal.name().toLowerCase(Locale.ROOT);
        }

        @ParameterizedTest
        @EnumSource
        void nothingWrittenAfterwardsArrivesAndOthersGoOn(Withdrawal withdrawal) throws Exception {
            String name = name(withdrawal);
            boolean anonymous = withdrawal == Withdrawal.ENABLED_AUTHENTICATION;
            TestCertificate certificate = TestCertificate.named("CN=" + name)
                    .by(withdrawal == Withdrawal.REMOVED_AUTHORITY ? member.formerAuthority : member.authority);
            if (anonymous) {
                member.disableAuthentication();
            } else {
                member.addUser(name, name);
            }
            member.put(name, BEFORE);
            try (Visitor loser = visitor(withdrawal, anonymous ? "" : name, certificate)) {
                List<Feed> lost = follow(loser, name);
                if (anonymous) {
                    // Nobody has a token until then, so the other user comes afterwards.
                    withdrawal.carryOut(member, name, certificate);
                }
                TestCertificate other = TestCertificate.named("CN=" + BYSTANDER).by(member.authority);
                try (Visitor bystander = visitor(withdrawal, BYSTANDER, other)) {
                    List<Feed> kept = follow(bystander, name);
                    if (!anonymous) {
                        withdrawal.carryOut(member, name, certificate);
                    }
                    // A file takes effect when it is noticed. The Java client, whose connection GRPC shares, then keeps
                    // dialling.
                    List<Feed> ending = lost.stream()
                            .filter(feed -> !(withdrawal.ofCertificate() && feed.way == Interface.JAVA_CLIENT))
                            .toList();
                    if (withdrawal.ofCertificate()) {
                        ending.forEach(Feed::awaitEnd);
                    }
                    member.put(name, AFTER);

                    // A cache may go on answering with the old value.
                    kept.stream()
                            .filter(feed -> feed.way != Interface.CACHED_READS)
                            .forEach(feed -> feed.await(AFTER));
                    ending.forEach(Feed::awaitEnd);
                    assertThat(lost).noneMatch(feed -> feed.has(AFTER));
                    assertThat(kept).noneMatch(feed -> feed.ended.isDone());
                }
            }
        }

        private Visitor visitor(Withdrawal withdrawal, String user, TestCertificate certificate) throws Exception {
            String token = user.isEmpty() ? "" : member.logIn(user);
            return withdrawal.ofCertificate()
                    ? new Visitor(door.secure(), user, token, member.context(certificate))
                    : new Visitor(door.plain(), user, token, null);
        }

        private List<Feed> follow(Visitor visitor, String name) {
            List<Feed> feeds = door.interfaces().stream()
                    .map(way -> way.open(visitor, name))
                    .toList();
            feeds.forEach(feed -> feed.await(BEFORE));
            return feeds;
        }
    }
}
