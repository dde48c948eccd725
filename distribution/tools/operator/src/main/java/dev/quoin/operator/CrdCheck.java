package dev.quoin.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quoin.operator.backup.EtcdBackup;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.restore.EtcdRestore;
import dev.quoin.operator.runtime.Metrics;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.utils.URLUtils;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports installed CRDs that lack fields or columns of the operator's own. The chart's role has no right to CRDs, so it reads the API
 * server's OpenAPI document, which every account may read, and the table that {@code kubectl get} prints. Confined to one thread.
 */
final class CrdCheck {
    static final String DOCUMENT = "/openapi/v3/apis/" + EtcdCluster.GROUP + "/" + EtcdCluster.VERSION;

    private static final Logger LOG = LoggerFactory.getLogger(CrdCheck.class);
    private static final String SCHEMA_PREFIX = "com.coreos.database.etcd." + EtcdCluster.VERSION + ".";
    private static final List<Class<? extends HasMetadata>> TYPES =
            List.of(EtcdCluster.class, EtcdBackup.class, EtcdRestore.class);
    static final String ADVICE =
            "run kubectl apply -f kubernetes/crds/ in the unpacked tarball of the operator's release";
    private static final int FIELDS_NAMED_MAX = 8;

    /** Kubernetes deletes an event after an hour. */
    private static final Duration REMINDER = Duration.ofMinutes(30);

    private static final int TABLE_TIMEOUT_SECONDS = 10;

    private final KubernetesClient kubernetes;
    private final String namespace;
    private final Metrics.Family outdated;
    private final Consumer<String> warnings;
    private String reported = "";
    private Instant reportedAt = Instant.MIN;
    private boolean unreadable;

    CrdCheck(KubernetesClient kubernetes, String namespace, Metrics metrics, Consumer<String> warnings) {
        this.namespace = namespace;
        this.kubernetes = kubernetes;
        this.warnings = warnings;
        outdated = metrics.gauge(
                "etcd_operator_crd_outdated", "Whether an installed CRD is older than the operator; if so, " + ADVICE);
    }

    /** If the schemas cannot be read, the last result stays. */
    void run(Instant now) {
        try {
            report(missingFields(), now);
            unreadable = false;
        } catch (IOException | RuntimeException e) {
            (unreadable ? LOG.atDebug() : LOG.atInfo())
                    .addKeyValue("error", e.getMessage())
                    .log("cannot tell whether the CRDs are up to date");
            unreadable = true;
        }
    }

    private List<String> missingFields() throws IOException {
        String document = kubernetes.raw(DOCUMENT);
        if (document == null) {
            throw new IOException("the API server does not serve " + DOCUMENT);
        }
        var serialization = kubernetes.getKubernetesSerialization();
        JsonNode schemas = serialization.unmarshal(document, JsonNode.class).at("/components/schemas");
        List<String> missing = new ArrayList<>();
        for (Class<? extends HasMetadata> type : TYPES) {
            String kind = HasMetadata.getKind(type);
            JsonNode installed = schemas.path(SCHEMA_PREFIX + kind);
            if (installed.isMissingNode()) {
                throw new IOException(DOCUMENT + " does not describe " + kind);
            }
            int before = missing.size();
            try (InputStream yaml = Crds.open(type)) {
                JsonNode own = serialization.unmarshal(yaml, JsonNode.class);
                compare(kind, own.at("/spec/versions/0/schema/openAPIV3Schema"), installed, missing);
                if (missing.size() == before) {
                    compareColumns(type, own.at("/spec/versions/0/additionalPrinterColumns"), missing);
                }
            }
            outdated.set(missing.size() > before ? 1 : 0, "crd", HasMetadata.getFullResourceName(type));
        }
        return missing;
    }

    /** A table that the API server refuses shows nothing. */
    private void compareColumns(Class<? extends HasMetadata> type, JsonNode own, List<String> missing) {
        HttpRequest request = kubernetes
                .getHttpClient()
                .newHttpRequestBuilder()
                .uri(URLUtils.join(
                                kubernetes.getMasterUrl().toString(),
                                "apis",
                                EtcdCluster.GROUP,
                                EtcdCluster.VERSION,
                                "namespaces",
                                namespace,
                                HasMetadata.getPlural(type))
                        + "?limit=1")
                .header("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io")
                .timeout(TABLE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
        HttpResponse<String> table =
                kubernetes.getHttpClient().sendAsync(request, String.class).join();
        if (table.isSuccessful()) {
            List<String> installed = kubernetes
                    .getKubernetesSerialization()
                    .unmarshal(table.body(), JsonNode.class)
                    .path("columnDefinitions")
                    .findValuesAsText("name");
            own.findValuesAsText("name").stream()
                    .filter(column -> !installed.contains(column))
                    .forEach(column -> missing.add(HasMetadata.getKind(type) + "'s column " + column));
        }
    }

    /** Adds the fields of one schema that the other lacks. */
    static void compare(String path, JsonNode own, JsonNode installed, List<String> missing) {
        own.path("properties").properties().forEach(field -> {
            JsonNode counterpart = installed.path("properties").path(field.getKey());
            if (counterpart.isMissingNode()) {
                missing.add(path + "." + field.getKey());
            } else {
                compare(path + "." + field.getKey(), field.getValue(), counterpart, missing);
            }
        });
        if (own.has("items")) {
            compare(path, own.path("items"), installed.path("items"), missing);
        }
    }

    private void report(List<String> missing, Instant now) {
        String fields = String.join(", ", missing.subList(0, Math.min(missing.size(), FIELDS_NAMED_MAX)))
                + (missing.size() > FIELDS_NAMED_MAX ? " and more" : "");
        if (missing.isEmpty() && !reported.isEmpty()) {
            LOG.info("the CRDs are up to date");
        } else if (!missing.isEmpty() && (!fields.equals(reported) || now.isAfter(reportedAt.plus(REMINDER)))) {
            warnings.accept("The installed CRDs are older than the operator, and lack " + fields + "; to update them, "
                    + ADVICE);
            reportedAt = now;
        }
        reported = fields;
    }
}
