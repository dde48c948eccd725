package dev.quoin.operator;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Installs the custom resource definitions that the jar holds as {@code crds/<plural>.yaml}. */
final class Crds {
    private static final int ESTABLISH_SECONDS_MAX = 60;

    private Crds() {}

    static void install(KubernetesClient kubernetes, Class<? extends HasMetadata> type) {
        try (InputStream yaml = open(type)) {
            var definition =
                    kubernetes.apiextensions().v1().customResourceDefinitions().load(yaml);
            definition.fieldManager("etcd-operator").forceConflicts().serverSideApply();
            definition.waitUntilCondition(Crds::established, ESTABLISH_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static InputStream open(Class<? extends HasMetadata> type) {
        String file = "crds/" + HasMetadata.getPlural(type) + ".yaml";
        return Objects.requireNonNull(Crds.class.getResourceAsStream(file), file);
    }

    private static boolean established(CustomResourceDefinition definition) {
        return definition != null
                && definition.getStatus() != null
                && definition.getStatus().getConditions() != null
                && definition.getStatus().getConditions().stream()
                        .anyMatch(it -> "Established".equals(it.getType()) && "True".equals(it.getStatus()));
    }
}
