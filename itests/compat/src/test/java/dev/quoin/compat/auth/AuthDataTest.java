package dev.quoin.compat.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Data with authentication enabled, and signed tokens, pass between etcd and Quoin. */
@Tag("long")
class AuthDataTest {
    @TempDir
    private Path directory;

    static List<Release> releases() {
        return Release.tested();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void isTakenOverRestoredAndWrittenBack(Release release) throws Exception {
        Path data = directory.resolve("data");
        Path snapshot = directory.resolve("snapshot.db");
        String[] flags = {"--bcrypt-cost=4", "--snapshot-count=5", "--auth-token=" + signedTokens()};
        String alice;
        String bob;
        try (Server etcd = Server.start(Kind.ETCD, release, data, flags);
                Rpcs rpcs = new Rpcs(etcd)) {
            rpcs.addUser("", "alice", "from etcd");
            rpcs.enable("r");
            alice = rpcs.login("alice", "from etcd");
            rpcs.call(alice, "KV/Put", "key: '/alice/k' value: 'kept'");
            etcd.stop();
        }
        if (release.equals(Release.INSTALLED)) {
            refusedWithoutTheFeature(data);
        }
        try (Server quoin = Embedded.start(Kind.QUOIN, release, data, flags);
                Rpcs rpcs = new Rpcs(quoin)) {
            assertThat(rpcs.outcome(alice, "KV/Range", "key: '/alice/k'"))
                    .as("etcd's token")
                    .contains("kept");
            rpcs.addUser(rpcs.login("root", "r"), "bob", "from quoin");
            requireProtected(rpcs);
            bob = rpcs.login("bob", "from quoin");
            var saved = quoin.etcdctl("--user=root:r", "snapshot", "save", snapshot.toString());
            assertThat(saved.status()).as(saved.text()).isZero();
            quoin.stop();
        }
        var written = Etcdutl.writeBack(data, release.toString());
        assertThat(written.status()).as(written.text()).isZero();
        try (Server etcd = Server.start(Kind.ETCD, release, data, flags);
                Rpcs rpcs = new Rpcs(etcd)) {
            assertThat(rpcs.outcome(bob, "KV/Put", "key: '/bob/k'"))
                    .as("Quoin's token")
                    .startsWith("OK");
            requireProtected(rpcs);
        }
        if (release.equals(Release.INSTALLED)) {
            restored(snapshot);
        }
    }

    private static void refusedWithoutTheFeature(Path data) throws Exception {
        Map<String, String> features = Map.of("QUOIN_FEATURES", "storage-xodus,api-v3");
        try (Server without = Server.launch(Kind.QUOIN, data, features)) {
            assertThat(without.process().waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(without.process().exitValue()).isEqualTo(1);
            assertThat(without.log()).contains("add the feature auth");
        }
    }

    private void restored(Path snapshot) throws IOException {
        Path data = directory.resolve("restored");
        var restore = dev.quoin.itests.support.Etcdctl.run(
                "", "snapshot", "restore", snapshot.toString(), "--data-dir=" + data);
        assertThat(restore.status()).as(restore.text()).isZero();
        // The feature is named after the server's here: the order must not matter.
        try (Server quoin = Server.start(Kind.QUOIN, data, Map.of("QUOIN_FEATURES", "storage-xodus,api-v3,auth"));
                Rpcs rpcs = new Rpcs(quoin)) {
            requireProtected(rpcs);
        }
    }

    private static void requireProtected(Rpcs rpcs) {
        String key = "key: '/alice/k'";
        assertThat(rpcs.outcome("", "KV/Range", key)).contains("user name is empty");
        assertThat(rpcs.outcome(rpcs.login("bob", "from quoin"), "KV/Range", key))
                .contains("permission denied");
        assertThat(rpcs.outcome(rpcs.login("alice", "from etcd"), "KV/Range", key))
                .contains("kept");
    }

    private String signedTokens() throws GeneralSecurityException, IOException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'})
                .encodeToString(generator.generateKeyPair().getPrivate().getEncoded());
        Path key = Files.writeString(
                directory.resolve("jwt.pem"), "-----BEGIN PRIVATE KEY-----\n" + body + "\n-----END PRIVATE KEY-----\n");
        return "jwt,sign-method=PS256,ttl=1h,priv-key=" + key;
    }
}
