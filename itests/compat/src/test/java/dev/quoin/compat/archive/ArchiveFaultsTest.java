package dev.quoin.compat.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One member's archive, with a gap in it: what the commands say of holes, damage and other clusters. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class ArchiveFaultsTest {

    private Path directory;
    private Server member;
    private Archive archive;
    private String between;
    private String metrics;

    /** Revisions 2 and 3 each have a segment. The member no longer has the log of 4 to 203 when the archiver is back. */
    @BeforeAll
    void record(@TempDir Path shared) throws Exception {
        directory = shared;
        archive = new Archive(shared.resolve("archive"));
        member = Server.of(Server.Kind.QUOIN, shared.resolve("data"))
                .alwaysEmbedded()
                .flags("--snapshot-count=20", "--snapshot-catchup-entries=5", "--compatibility-level=3.6")
                .start();
        try (Program archiver = archive.start(member.endpoint());
                Client client = new Client(member)) {
            archive.awaitHash(archiver, 1);
            client.put("/a", "1".repeat(200));
            between = Instant.now().toString();
            archive.awaitHash(archiver, 2);
            client.put("/b", "2");
            archive.awaitHash(archiver, 3);
            archiver.stop();
            for (int i = 0; i < 200; i++) {
                client.put("/c/" + i, "3");
            }
        }
        member.stop();
        member.start();
        String address = "127.0.0.1:" + Ports.free();
        try (Program archiver = archive.start(member.endpoint(), "--metrics-address=" + address)) {
            archive.awaitHash(archiver, 203);
            member.print("del", "--prefix", "/c/");
            archive.awaitHash(archiver, 204);
            metrics = Http.get("http://" + address + "/metrics") + member.page("/metrics");
        }
    }

    @AfterAll
    void stop() {
        member.close();
    }

    @Test
    void gapIsRecordedAndNamed() throws IOException {
        assertThat(archive.print("list")).containsPattern(" 1-3 +1 +gap: ").containsPattern(" 203-204 +1\n");
        assertThat(metrics)
                .contains(
                        "quoin_archiver_gaps_total 1\n", "quoin_archiver_revision 204\n", "quoin_archive_readers 1\n");
        assertExportFails(
                archive, "--revision=100", "gap: ", "before it is revision 3 at", "the next is revision 203 at");
        assertExportFails(archive, "--revision=205", "the archive ends before it", "revision 204 at");
    }

    @Test
    void timeIncludesWhatWasAcknowledgedByThen() throws IOException {
        assertThat(archive.print("export", "--time=" + between, directory + "/time.db"))
                .contains("Taking --time as ", "Exported revision 2 ");
    }

    @Test
    void logSumsUpADeletedPrefix() throws IOException {
        assertThat(archive.print("log", "--prefix=/c/", "--deletes"))
                .containsPattern(" 204 +- +delete +200 keys, /c/0 to /c/99\n");
    }

    @Test
    void damagedSegmentIsNamed() throws IOException {
        Archive copy = archive.copy(directory.resolve("damaged"));
        Path segment = segmentOfRevision3(copy);
        damage(segment);
        assertExportFails(copy, "--revision=3", segment.getFileName() + " is damaged", "before it is revision 2 at");
        Output verified = copy.run("verify");
        assertThat(verified.text()).contains(segment.getFileName() + " is damaged", "revision 204 matches");
        assertThat(verified.status()).isEqualTo(1);
    }

    @Test
    void missingSegmentIsNamed() throws IOException {
        Archive copy = archive.copy(directory.resolve("missing"));
        Path segment = segmentOfRevision3(copy);
        Files.delete(segment);
        assertExportFails(
                copy,
                "--revision=3",
                segment.getFileName().toString().substring(0, 23) + "* is missing",
                "before it is revision 2 at");
        assertThat(copy.run("log").status()).isEqualTo(1);
    }

    @Test
    void verifyNoticesAnotherHash() throws IOException {
        Archive copy = archive.copy(directory.resolve("other-hash"));
        Path manifest = copy.directory().resolve("archive.json");
        Files.writeString(manifest, Files.readString(manifest).replaceFirst("\"value\":\\d+", "\"value\":7"));
        Output verified = copy.run("verify");
        assertThat(verified.text()).contains("but the cluster's was 7");
        assertThat(verified.status()).isEqualTo(1);
    }

    @Test
    void expireDeletesWhatItsDryRunNames() throws IOException {
        Archive copy = archive.copy(directory.resolve("expired"));
        List<Path> bases = copy.files("base-");
        assertThat(copy.print("expire")).contains("Nothing has expired");
        assertThat(copy.print("expire", "--keep-bases=1", "--dry-run"))
                .contains(bases.get(0).getFileName().toString(), "Would delete");
        assertThat(copy.files("base-")).isEqualTo(bases);
        assertThat(copy.print("expire", "--keep-bases=1")).contains("begins with revision 203");
        assertThat(copy.files("base-")).containsExactly(bases.get(1));
        assertThat(copy.print("verify")).contains("revision 204 matches");
    }

    @Test
    void verifyNoticesTheLossOfTheOldestBase() throws IOException {
        Archive copy = archive.copy(directory.resolve("no-oldest"));
        Files.delete(copy.files("base-").get(0));
        Output verified = copy.run("verify");
        assertThat(verified.text()).contains("a base snapshot is missing", "begins with revision 203");
        assertThat(verified.status()).isEqualTo(1);
    }

    @Test
    void aBaseOfAnotherArchiveIsIgnored() throws IOException {
        Archive copy = archive.copy(directory.resolve("mixed"));
        Path base = copy.files("base-").get(0);
        Files.move(base, base.resolveSibling(base.getFileName().toString().replaceFirst("-a\\w+", "-a00000000")));
        assertExportFails(copy, "--revision=2", "ignoring 1 files of another archive", "begins with revision 203");
    }

    @Test
    void aBaseThatIsDamagedOrDeletedIsReplaced() throws IOException {
        Archive copy = archive.copy(directory.resolve("replaced"));
        Path damaged = copy.files("base-").get(1);
        damage(damaged);
        try (Program archiver = copy.start(member.endpoint())) {
            archiver.awaitLine(damaged.getFileName() + " is damaged");
            archiver.await("a new base", () -> copy.files("base-").size() == 3);
            Path deleted = copy.files("base-").get(2);
            Files.delete(deleted);
            archiver.awaitLine(deleted.getFileName() + " is missing");
            archiver.await("a new base", () -> copy.files("base-").size() == 3);
        }
        assertThat(copy.print("export", "--latest", directory + "/replaced.db")).startsWith("Exported");
    }

    @Test
    void aLaterBaseLeadsPastADamagedSegment() throws IOException {
        Archive own = new Archive(directory.resolve("two-bases"));
        long first;
        try (Client client = new Client(member)) {
            try (Program archiver = own.start(member.endpoint(), "--base-interval=1s")) {
                archiver.awaitLine("stored a base snapshot");
                client.put("/e/lost", "");
                first = client.revision();
                archiver.awaitLine("stored a base snapshot of revision " + first + " ");
                client.put("/e/shown", "");
                own.awaitHash(archiver, first + 1);
            }
        }
        damage(own.files("log-").stream()
                .filter(file -> file.toString().contains("-r" + first + "-"))
                .findFirst()
                .orElseThrow());

        Output log = own.run("log");
        assertThat(log.text())
                .contains("is damaged", "going on from revision " + first, "/e/shown")
                .doesNotContain("/e/lost");
        assertThat(log.status()).isEqualTo(1);
        assertThat(own.print("export", "--revision=" + first, directory + "/own.db"))
                .contains("; using a base of revision " + first, "Exported revision " + first);
    }

    @Test
    void restorePrefixNamesAKeyThatIsTooLargeAndGoesOn() throws IOException {
        try (Server small = Server.of(Server.Kind.ETCD, directory.resolve("small"))
                .flags("--max-request-bytes=100")
                .start()) {
            Output output =
                    archive.run("restore-prefix", "--revision=3", "--prefix=/", "--endpoints=" + small.endpoint());

            assertThat(output.text())
                    .contains("/a is not restored: etcdserver: request is too large", "Restored 1 keys");
            assertThat(output.status()).isEqualTo(1);
            assertThat(small.print("get", "/b")).isEqualTo("/b\n2\n");
            assertThat(archive.print(
                            "restore-prefix", "--revision=204", "--prefix=/c/", "--endpoints=" + small.endpoint()))
                    .contains("no key had this prefix then", "Restored 0 keys");
        }
    }

    @Test
    void getPrintsAnOldValue() throws IOException {
        assertThat(archive.print("get", "/a", "--time=" + between)).endsWith("\n" + "1".repeat(200));
        Output missing = archive.run("get", "/b", "--revision=2");
        assertThat(missing.text()).contains("/b did not exist in revision 2");
        assertThat(missing.status()).isEqualTo(1);
    }

    @Test
    void restorePrefixShowsWhatItWouldPutUnderAnotherPrefix() throws IOException {
        try (Server etcd = Server.start(Server.Kind.ETCD, directory.resolve("preview"))) {
            etcd.print("put", "/old/a", "newer");
            String[] options = {
                "--revision=3", "--prefix=/", "--to-prefix=/old/", "--endpoints=" + etcd.endpoint(), "--dry-run"
            };

            assertThat(archive.print("restore-prefix", options))
                    .contains("skip     /old/a (has another value)\n", "create   /old/b\n", "Would restore 1 keys");
            assertThat(etcd.print("get", "--prefix", "/")).isEqualTo("/old/a\nnewer\n");
            archive.print("restore-prefix", Arrays.copyOf(options, options.length - 1));
            assertThat(etcd.print("get", "--prefix", "/")).isEqualTo("/old/a\nnewer\n/old/b\n2\n");
        }
    }

    @Test
    void logShowsChangesOfUsersAndRolesButNoRefusedOne() throws IOException {
        Archive own = new Archive(directory.resolve("users"));
        try (Program archiver = own.start(member.endpoint());
                Client client = new Client(member)) {
            archiver.awaitLine("stored a base snapshot");
            member.print("role", "add", "ops");
            member.print("role", "grant-permission", "ops", "read", "/a");
            member.print("user", "add", "ann:secret");
            assertThat(member.etcdctl("user", "delete", "absent").status()).isNotZero();
            member.print("user", "delete", "ann");
            client.put("/f", "");
            own.awaitHash(archiver, client.revision());
        }
        assertThat(own.print("log"))
                .contains(
                        "role    add ops\n",
                        "role    grant-permission ops read /a\n",
                        "user    add ann\n",
                        "user    delete ann\n")
                .doesNotContain("absent", "secret");
    }

    @Test
    void logSaysWhatItCannotShow() throws IOException {
        assertThat(archive.print("log", "--since=2001-01-01 00:00"))
                .contains("the archive begins with revision 1", "gap: ");
        assertThat(archive.print("log", "--since=2999-01-01 00:00"))
                .contains("the archive ends with revision 204")
                .doesNotContain("gap: ");
    }

    @Test
    @Order(Integer.MAX_VALUE) // it replaces the member's data
    void refusesAnotherClusterAndBeginsATimelineForItsOwn() throws IOException {
        try (Server other = Embedded.start(Server.Kind.QUOIN, directory.resolve("other"))) {
            assertRunFails(other, "the archive is of cluster");
        }
        member.stop();
        member.wipe();
        member.start();
        try (Program archiver = archive.start(member.endpoint())) {
            archiver.awaitLine("beginning timeline 2");
            archiver.awaitLine("stored a base snapshot");
        }
        assertThat(archive.print("list")).containsPattern(" 203-204 .*created again\n2 .* 1-1 +1\n");
        assertExportFails(archive, "--revision=1", "is in the timelines 1, 2");
        assertExportFails(archive, "--latest", "may lack data of timeline 1");
        assertThat(archive.print("export", "--latest", "--timeline=1", directory + "/old.db"))
                .startsWith("Exported revision 204 ");
        assertThat(archive.print("log")).contains("timeline 1 ends here");
        assertThat(archive.run("verify", "--timeline=1", "--max-age=1h", "--endpoints=" + member.endpoint())
                        .text())
                .contains("revision 204 matches")
                .doesNotContain("Error");
        assertThat(archive.print("expire", "--keep-bases=1")).contains("--drop-timeline=1");
        assertThat(archive.print("expire", "--drop-timeline=1")).contains("begins with revision 1 ");
        assertThat(archive.print("export", "--latest", directory + "/new.db")).startsWith("Exported revision 1 ");
    }

    @Test
    void aBaseThatIsLargerThanTheHeapIsExported() throws IOException {
        Archive large = new Archive(directory.resolve("large"));
        try (Server source = Embedded.start(Server.Kind.QUOIN, directory.resolve("large-data"));
                Client client = new Client(source)) {
            for (int i = 0; i < 120; i++) {
                client.put("/big/" + i, "v".repeat(700_000));
            }
            try (Program archiver = large.start(source.endpoint())) {
                archiver.awaitLine("stored a base snapshot");
            }
        }
        Output output =
                large.runWithHeap("96m", "export", "--from=" + large.directory(), "--latest", directory + "/large.db");
        assertThat(output.text()).startsWith("Exported revision 121 ");
    }

    @Test
    void refusesWhatCannotWork() throws IOException {
        assertThat(archive.runWithHeap("32m", "run", "--to=" + directory.resolve("unused"))
                        .text())
                .contains("needs a heap of 64 MiB");
        assertThat(archive.run("export", "--latest", archive.directory() + "/archive.json")
                        .text())
                .contains("cannot export to");
        assertThat(archive.run("log", "--since=2002-01-01 00:00", "--until=2001-01-01 00:00")
                        .text())
                .contains("--since is after --until");
    }

    @Test
    void theMemberIsReadyWithoutTheBundle() throws IOException {
        member.quoin("bundle", "stop", "archive");
        try {
            assertThat(member.page("/readyz")).contains("ok").doesNotContain("archive");
        } finally {
            member.quoin("bundle", "start", "archive");
        }
    }

    @Test
    void saysThatEtcdHasNoLogToGive() throws IOException {
        try (Server etcd = Server.start(Server.Kind.ETCD, directory.resolve("etcd"))) {
            assertRunFails(etcd, "not a Quoin member with the feature archive");
        }
    }

    private void assertRunFails(Server server, String reason) throws IOException {
        List<Path> before = archive.files("");
        try (Program archiver = archive.start(server.endpoint())) {
            assertThat(archiver.awaitExit()).isEqualTo(1);
            assertThat(archiver.log()).contains(reason);
        }
        assertThat(archive.files("")).isEqualTo(before);
    }

    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    private static Path segmentOfRevision3(Archive archive) throws IOException {
        return archive.files("log-").stream()
                .filter(file -> file.toString().contains("-r3-"))
                .findFirst()
                .orElseThrow();
    }

    private void assertExportFails(Archive from, String target, String... words) throws IOException {
        Path out = Files.createTempDirectory(directory, "out");
        Output output = from.run("export", target, out + "/export.db");
        assertThat(output.text()).contains(words);
        assertThat(output.status()).isEqualTo(1);
        assertThat(out).isEmptyDirectory();
    }
}
