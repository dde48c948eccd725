package dev.quoin.operator.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quoin.operator.model.EtcdCluster;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.Objects;

/** The custom resource. Its spec stays raw JSON, so that an invalid one cannot stop the watch of the others. */
@Group(EtcdCluster.GROUP)
@Version(EtcdCluster.VERSION)
@Plural("etcdbackups")
public final class EtcdBackup extends CustomResource<JsonNode, BackupStatus> implements Namespaced {
    private static final long serialVersionUID = 1L;

    BackupStatus status() {
        return Objects.requireNonNullElse(getStatus(), BackupStatus.EMPTY);
    }
}
