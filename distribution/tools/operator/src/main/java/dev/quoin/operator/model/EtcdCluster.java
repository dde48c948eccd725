package dev.quoin.operator.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Version;

/**
 * The custom resource. Its spec stays raw JSON until {@link ClusterSpec#parse}: one resource that could not be
 * deserialized would stop the watch of all others.
 */
@Group(EtcdCluster.GROUP)
@Version(EtcdCluster.VERSION)
@Plural("etcdclusters")
public final class EtcdCluster extends CustomResource<JsonNode, ClusterStatus> implements Namespaced {
    public static final String GROUP = "etcd.database.coreos.com";
    public static final String VERSION = "v1beta2";

    /** While this annotation is set, a restore controls the pods and claims. See {@link ClusterStatus#restore}. */
    public static final String RESTORE_ANNOTATION = GROUP + "/restore";

    /** When the last restore finished, in RFC 3339. */
    public static final String RESTORED_AT_ANNOTATION = GROUP + "/restored-at";

    private static final long serialVersionUID = 1L;
}
