package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member has its providers before it creates a file, and refuses a directory that they refuse. */
final class NewMemberProvidersTest {

    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void anUnconfiguredProviderIsWaitedForByName() throws IOException {
        Path etc = Files.createDirectories(directory.resolve("etc"));
        try (Server member = Members.alone(directory.resolve("data")).variable("QUOIN_CONFIG_DIR", etc.toString())) {
            Rotating.place(Rotating.configured(false), member.data());
            member.launch();
            awaitStatus(member, "waiting for the bundle " + Rotating.NAME);
            assertThat(member.tryQuoin("status").text()).contains("lacks the configuration " + Rotating.NAME);
            assertThat(member.data().resolve("member")).doesNotExist();

            Files.writeString(etc.resolve(Rotating.NAME + ".cfg"), "keys = 1\n");
            member.awaitReady();
            Cluster.put(member, "key", Rotating.SECRET);
            assertThat(member.quoin("status")).contains("the files have the keys [1]");
            member.stop();
            assertThat(Rotating.inClear(member.data())).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void anOptionalProviderIsOffUntilItIsConfiguredAndNamesAMissingKey() throws IOException {
        Path etc = Files.createDirectories(directory.resolve("etc"));
        Path configuration = etc.resolve(Rotating.NAME + ".cfg");
        try (Server member = Members.alone(directory.resolve("data")).variable("QUOIN_CONFIG_DIR", etc.toString())) {
            Rotating.place(Rotating.configured(true), member.data());
            member.startReady();
            Cluster.put(member, "key", Rotating.SECRET);
            member.stop();

            Files.writeString(configuration, "keys = 1\n");
            member.startReady().quoin("rewrite");
            member.stop();
            String hashes = Rotating.hashes(member.data());
            Files.delete(configuration);
            assertThat(member.launch().awaitExit()).isNotZero();
            assertThat(member.log()).contains("needs the key 1", "nothing was changed");
            assertThat(Rotating.hashes(member.data())).isEqualTo(hashes);

            Files.writeString(configuration, "keys = 01\n");
            member.startReady().quoin("rewrite");
            member.stop();
            Files.delete(configuration);
            assertThat(member.startReady().print("get", "key")).contains(Rotating.SECRET);
        }
    }

    /** Without an inspector, the refusal comes from the middle of the start. */
    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"disk.xml,stores.xml,check.xml", "disk.xml", "stores.xml"})
    void aWrongKeyIsNotTakenForDamage(String components) throws IOException {
        try (Server member = Members.embedded(directory.resolve("data"), "--snapshot-count=2")) {
            Rotating.place(Rotating.withKeys("1").header("Service-Component", components), member.data());
            member.startReady();
            KilledMember.write(member, 0, 5);
            member.stop();
            String hashes = Rotating.hashes(member.data());

            Rotating.place(Rotating.withKeys("2").header("Service-Component", components), member.data());
            assertThat(member.launch().awaitExit()).isNotZero();
            assertThat(member.log()).contains("needs the key 1").doesNotContain("damaged");
            assertThat(Rotating.hashes(member.data())).isEqualTo(hashes);

            Rotating.place(Rotating.withKeys("21").header("Service-Component", components), member.data());
            KilledMember.assertServes(member.startReady(), 5);
        }
    }

    @Test
    @Tag("long")
    void aWrapperOfTheStoresStaysWhileTheStoreNeedsIt() throws IOException {
        try (Server member = Members.embedded(directory.resolve("data"))) {
            Rotating.place(Rotating.withKeys("1").header("Service-Component", "stores.xml"), member.data());
            KilledMember.write(member.startReady(), 0, 5);
            assertThat(member.tryQuoin("bundle", "uninstall", Rotating.NAME).text())
                    .contains("stays installed", "the store cannot be read");
            KilledMember.assertServes(member, 5);
            assertThat(member.log()).doesNotContain("rebuild");
        }
    }

    /** The leader's store would arrive as files, which the disk writes and the engine reads. */
    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"disk.xml", "disk.xml,stores.xml"})
    void aSnapshotOfAPlainLeaderArrivesThroughTheProviders(String components) throws IOException {
        try (Cluster cluster = one(member -> member.flags("--snapshot-count=5", "--snapshot-catchup-entries=1"))) {
            Server first = cluster.member(0);
            Cluster.put(first, "secret", Rotating.SECRET);
            KilledMember.write(first, 0, 30);
            Server added = cluster.announceLearner(Server.Kind.QUOIN, first);
            Rotating.place(Rotating.withKeys("1").header("Service-Component", components), added.data());
            cluster.startAnnounced(added);
            cluster.promote(added, first);
            KilledMember.assertServes(added, 30);
            added.stop();
            assertThat(added.log()).contains("snapshot").doesNotContain("damaged");
            assertThat(Rotating.inClear(added.data()).lines())
                    .allMatch(file -> !components.contains("stores") && file.contains("/backend/"));
        }
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"--initial-cluster", "--join", "--members"})
    void aNewMemberWritesThroughTheDeployedProviders(String way) throws IOException {
        Deployer deployer = new Deployer(directory.resolve("operator"));
        Consumer<Server> setUp = member -> deployer.trustedBy(member.alwaysEmbedded());
        try (Cluster cluster = way.equals("--members")
                ? Cluster.listed(directory, List.of(Server.Kind.QUOIN), setUp).start()
                : one(setUp)) {
            Server first = cluster.member(0);
            first.awaitReady();
            deployer.use("--endpoints=" + first.endpoint());
            Path jar = Rotating.configured(true).write(directory.resolve("rotating.jar"));
            String file = "{bundles: ['%s'], configurations: {%s: {keys: '1'}}, trial: 0s}";
            deployer.succeeds("apply", deployer.text(file.formatted(jar, Rotating.NAME)));
            Cluster.put(first, "key", Rotating.SECRET);

            Server added = add(cluster, way);
            deployer.awaitConverged();
            assertThat(added.log()).contains("waiting for the providers of the cluster's deployment: " + Rotating.NAME);
            assertThat(added.quoin("status")).contains("the files have the keys [1]");
            added.restart();
            assertThat(added.print("get", "key")).contains(Rotating.SECRET);
            added.stop();
            assertThat(Rotating.inClear(added.data())).isEmpty();

            Output hash = Etcdutl.run("hashkv", added.data().toString());
            assertThat(hash.status()).as(hash.text()).isZero();
        }
    }

    private static Server add(Cluster cluster, String way) throws IOException {
        Server first = cluster.member(0);
        if (way.equals("--initial-cluster")) {
            return cluster.add(Server.Kind.QUOIN, first);
        }
        Server added = cluster.newMember(Server.Kind.QUOIN);
        if (way.equals("--join")) {
            added.commandLine(List.of(
                    "--name=" + added.name(),
                    "--data-dir=" + added.data(),
                    "--listen-client-urls=" + added.endpoint(),
                    "--advertise-client-urls=" + added.endpoint(),
                    "--listen-peer-urls=" + added.peerUrl(),
                    "--initial-advertise-peer-urls=" + added.peerUrl(),
                    "--join=" + first.endpoint()));
        } else {
            cluster.list(List.of(first, added));
            first.restart();
        }
        added.startReady();
        Await.until(
                "its vote",
                () -> Cluster.entry(added, first)
                        .filter(entry -> !entry.getIsLearner())
                        .isPresent());
        return added;
    }

    private Cluster one(Consumer<Server> setUp) throws IOException {
        Cluster cluster =
                Cluster.of(directory, List.of(Server.Kind.QUOIN), member -> setUp.accept(member.alwaysEmbedded()));
        cluster.start().member(0).awaitReady();
        return cluster;
    }

    private static void awaitStatus(Server member, String text) {
        Await.until(text, () -> member.tryQuoin("status").text().contains(text));
    }
}
