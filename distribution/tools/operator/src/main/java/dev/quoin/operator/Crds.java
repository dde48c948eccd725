package dev.quoin.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.utils.URLUtils;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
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
            CustomResourceDefinition installed = definition.get();
            if (installed == null || !isNewer(installed, definition.item())) {
                definition.fieldManager("etcd-operator").forceConflicts().serverSideApply();
            }
            definition.waitUntilCondition(Crds::established, ESTABLISH_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Throws if the API server does not know the type. It lists resources, because the role need have no right to CRDs. */
    static void require(KubernetesClient kubernetes, Class<? extends HasMetadata> type, String namespace) {
        String path = URLUtils.pathJoin(
                "/apis", HasMetadata.getApiVersion(type), "namespaces", namespace, HasMetadata.getPlural(type));
        if (kubernetes.raw(path + "?limit=1") == null) {
            throw new IllegalStateException(
                    "the CRD " + HasMetadata.getFullResourceName(type) + " is not installed; " + CrdCheck.ADVICE);
        }
    }

    /** Releases only add fields. The operators of other namespaces may need those of a later release. */
    static boolean isNewer(CustomResourceDefinition installed, CustomResourceDefinition own) {
        return lacksFields(own, installed) && !lacksFields(installed, own);
    }

    private static boolean lacksFields(CustomResourceDefinition definition, CustomResourceDefinition of) {
        List<String> missing = new ArrayList<>();
        CrdCheck.compare("", schema(of), schema(definition), missing);
        return !missing.isEmpty();
    }

    private static JsonNode schema(CustomResourceDefinition definition) {
        return new KubernetesSerialization()
                .convertValue(definition, JsonNode.class)
                .at("/spec/versions/0/schema/openAPIV3Schema");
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
