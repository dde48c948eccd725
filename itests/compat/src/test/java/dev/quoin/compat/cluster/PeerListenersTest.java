package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.itests.support.tls.Authority;
import dev.quoin.itests.support.tls.Authority.Issued;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members of both kinds find one another whatever the flags say of how they listen to one another, and strangers do not. */
@Tag("long")
class PeerListenersTest {

    private static final List<Kind> KINDS = List.of(Kind.QUOIN, Kind.ETCD);

    @TempDir
    static Path files;

    private static Authority authority;
    private static Issued member;
    private static Issued other;

    @TempDir
    Path directory;

    @BeforeAll
    static void issue() throws Exception {
        authority = Authority.create(files.resolve("ours"), "authority");
        member = authority.issue("member", hosts("member.example"));
        other = authority.issue("other", hosts("other.example"));
    }

    @Test
    void withCertificatesOfOneAuthority() throws Exception {
        Issued stranger =
                Authority.create(files.resolve("others"), "stranger").issue("member", hosts("member.example"));
        admitsMembersAndRefuses(stranger);
    }

    @Test
    void withACommonNameThatIsAllowed() throws Exception {
        admitsMembersAndRefuses(other, "--peer-cert-allowed-cn=member");
    }

    @Test
    void withAHostNameThatIsAllowed() throws Exception {
        admitsMembersAndRefuses(other, "--peer-cert-allowed-hostname=member.example");
    }

    @Test
    void withAListOfRevokedCertificates() throws Exception {
        admitsMembersAndRefuses(other, "--peer-crl-file=" + authority.revoke(other));
    }

    @Test
    void withCertificatesThatTheyMakeThemselves() throws Exception {
        try (Cluster cluster = start(urls("https", 1), "--peer-auto-tls")) {
            putThroughEachAndCompare(cluster);
            assertThat(directory.resolve("m1/fixtures/peer/cert.pem")).isRegularFile();
        }
    }

    @Test
    void atSeveralUrlsEach() throws Exception {
        try (Cluster cluster = start(urls("http", 2))) {
            putThroughEachAndCompare(cluster);
        }
    }

    /** As in etcd, the files are where the processes were started, and named like the URL's host and port. */
    @Test
    void overSockets() throws Exception {
        List<List<String>> urls = urls("unix", 1);
        try (Cluster cluster = start(urls)) {
            putThroughEachAndCompare(cluster);
            assertThat(urls).allSatisfy(own -> assertThat(socket(own)).exists());
        } finally {
            for (List<String> own : urls) {
                Files.deleteIfExists(socket(own));
            }
        }
    }

    private Cluster start(List<List<String>> peerUrls, String... flags) throws IOException {
        Iterator<List<String>> urls = peerUrls.iterator();
        return Cluster.of(
                        directory,
                        KINDS,
                        member -> member.alwaysEmbedded()
                                .at(Release.INSTALLED)
                                .peerUrl(String.join(",", urls.next()))
                                .flags(flags))
                .start();
    }

    private static void putThroughEachAndCompare(Cluster cluster) {
        cluster.members().forEach(member -> Cluster.put(member, member.name(), "value"));
        cluster.hash();
    }

    private static Path socket(List<String> urls) {
        return Path.of(urls.get(0).substring("unix://".length()));
    }

    private void admitsMembersAndRefuses(Issued refused, String... options) throws Exception {
        List<List<String>> urls = urls("https", 1);
        String[] all = Stream.concat(
                        Stream.of(
                                "--peer-cert-file=" + member.certificate(),
                                "--peer-key-file=" + member.key(),
                                "--peer-trusted-ca-file=" + authority.certificate(),
                                "--peer-client-cert-auth"),
                        Stream.of(options))
                .toArray(String[]::new);
        try (Cluster cluster = start(urls, all)) {
            putThroughEachAndCompare(cluster);
            for (int i = 0; i < KINDS.size(); i++) {
                String page = urls.get(i).get(0) + "/version";
                assertThat(curl(member, page)).as("%s, a member", KINDS.get(i)).isZero();
                assertThat(curl(refused, page))
                        .as("%s, somebody else", KINDS.get(i))
                        .isNotZero();
            }
        }
    }

    /** The exit status of {@code curl} that shows a certificate. By HTTP/1.1: over HTTP/2 etcd's answer to it ends early. */
    private static int curl(Issued shown, String page) throws IOException, InterruptedException {
        List<String> command = List.of(
                "curl",
                "--silent",
                "--http1.1",
                "--max-time",
                "10",
                "--cacert",
                authority.certificate().toString(),
                "--cert",
                shown.certificate().toString(),
                "--key",
                shown.key().toString(),
                page);
        return new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    private static List<List<String>> urls(String scheme, int each) {
        return KINDS.stream()
                .map(kind -> IntStream.range(0, each)
                        .mapToObj(i -> scheme + "://127.0.0.1:" + Ports.free())
                        .toList())
                .toList();
    }

    private static String[] hosts(String name) {
        return new String[] {name, "127.0.0.1"};
    }
}
