package dev.quoin.compat.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.tls.Authority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** With {@code --client-cert-auth}, the common name of a client certificate is a user name. */
class CertificateUsersTest {
    @TempDir
    private Path directory;

    private Authority authority;
    private String endpoint;

    @ParameterizedTest
    @EnumSource(Server.Kind.class)
    void theCommonNameIsTheUserUnlessThereIsAToken(Server.Kind kind) throws Exception {
        authority = Authority.create(directory.resolve("pki"), "authority");
        String hosts = "127.0.0.1";
        Authority.Issued own = authority.issue("server", hosts);
        Authority.Issued alice = authority.issue("alice", hosts);
        try (Server server = Server.of(kind, directory.resolve("data"))
                .embedded()
                .at(Release.INSTALLED)
                .clientTls()
                .flags(
                        "--bcrypt-cost=4",
                        "--client-cert-auth",
                        "--trusted-ca-file=" + authority.certificate(),
                        "--cert-file=" + own.certificate(),
                        "--key-file=" + own.key())
                .start()) {
            endpoint = server.endpoint();
            for (String command : List.of(
                    "user add root:r",
                    "user grant-role root root",
                    "user add alice --no-password",
                    "role add app",
                    "role grant-permission app readwrite /alice/ --prefix",
                    "user grant-role alice app",
                    "auth enable")) {
                assertThat(run(alice, command)).startsWith("0 ");
            }
            assertThat(run(alice, "put /alice/k v")).startsWith("0 OK");
            assertThat(run(alice, "put other v")).contains("permission denied");
            assertThat(run(own, "get /alice/k")).contains("permission denied");
            assertThat(run(alice, "--user=root:r put other v")).startsWith("0 OK");
            assertThat(run(alice, "lock /alice/lock true")).startsWith("0 ");
        }
    }

    private String run(Authority.Issued client, String command) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                "--endpoints=" + endpoint,
                "--dial-timeout=60s",
                "--command-timeout=60s",
                "--cacert=" + authority.certificate(),
                "--cert=" + client.certificate(),
                "--key=" + client.key()));
        words.addAll(List.of(command.split(" ")));
        Output output = Etcdctl.run("", words.toArray(String[]::new));
        return output.status() + " " + output.text();
    }
}
