package dev.quoin.server.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.server.fixture.MapStore;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class VersionStateTest {

    private final MapStore store = new MapStore();
    private final VersionState versions = new VersionState();

    @Test
    void theDatabaseRecordsTheStorageVersionFrom36On() throws IOException {
        set("3.5.0");
        assertThat(storedStorageVersion()).isEmpty();
        set("3.7.0");
        assertThat(storedStorageVersion()).isEqualTo("3.7.0");
        set("3.6.0");
        assertThat(storedStorageVersion()).isEqualTo("3.6.0");
        set("3.5.0");
        assertThat(storedStorageVersion()).isEmpty();
        assertThat(versions.storageVersion()).isEqualTo("3.5.0");
    }

    @Test
    void asksForOneSnapshotWhenV2EntriesPrecedeVersion36OrTheVersionDrops() throws IOException {
        versions.appliedV2Entry();
        set("3.5.0");
        assertThat(versions.takeSnapshotRequest()).isFalse();
        set("3.6.0");
        assertThat(versions.takeSnapshotRequest()).isTrue();
        set("3.7.0");
        assertThat(versions.takeSnapshotRequest()).isFalse();
        set("3.6.0");
        assertThat(versions.takeSnapshotRequest()).isTrue();
        assertThat(versions.takeSnapshotRequest()).isFalse();
    }

    @Test
    void replaysAHigherVersionButDoesNotStayAtOne() throws IOException {
        versions.setOwn(EtcdRelease.V3_6);
        set("3.7.0");
        set("3.6.0");
        versions.caughtUp();
        assertThatThrownBy(() -> set("3.7.0")).isInstanceOf(InvalidDowngradeException.class);
    }

    @Test
    void aMemberMayStartAt34OnceTheDowngradeIsEnabled() throws IOException {
        set("3.5.0");
        assertThatThrownBy(() -> VersionState.checkStored(store, EtcdRelease.V3_4))
                .hasMessageContaining("--compatibility-level=3.5");
        versions.setDowngrade(store.begin(), true, "3.4.0");
        assertThatCode(() -> VersionState.checkStored(store, EtcdRelease.V3_4)).doesNotThrowAnyException();
        assertThatThrownBy(() -> VersionState.checkStored(store, EtcdRelease.V3_3))
                .isInstanceOf(InvalidDowngradeException.class);
    }

    @Test
    void aClusterOfVersion33KeepsItsRulesOnANewerMember() throws IOException {
        versions.setOwn(EtcdRelease.V3_5);
        assertThat(versions.appliesFrom(CompatibilityLevel.V3_5)).isTrue();
        set("3.3.0");
        assertThat(versions.appliesFrom(CompatibilityLevel.V3_5)).isFalse();
    }

    private void set(String version) throws IOException {
        versions.set(store.begin(), version);
    }

    private String storedStorageVersion() throws IOException {
        byte[] stored = store.get(Bucket.META, "storageVersion".getBytes(UTF_8));
        return stored == null ? "" : new String(stored, UTF_8);
    }
}
