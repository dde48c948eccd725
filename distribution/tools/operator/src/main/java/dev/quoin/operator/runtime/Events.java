package dev.quoin.operator.runtime;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records Kubernetes events and logs them. A failure to record one is only logged. */
public final class Events {
    private static final Logger LOG = LoggerFactory.getLogger(Events.class);
    private static final int MESSAGE_CHARS_MAX = 1024;

    private final KubernetesClient kubernetes;
    private final String source;

    public Events(KubernetesClient kubernetes, String source) {
        this.kubernetes = kubernetes;
        this.source = source;
    }

    public void normal(HasMetadata about, String reason, String message) {
        emit(about, "Normal", reason, message);
    }

    public void warning(HasMetadata about, String reason, String message) {
        emit(about, "Warning", reason, message);
    }

    private void emit(HasMetadata about, String type, String reason, String message) {
        ObjectMeta meta = about.getMetadata();
        (type.equals("Normal") ? LOG.atInfo() : LOG.atWarn())
                .addKeyValue("kind", about.getKind())
                .addKeyValue("name", meta.getNamespace() + "/" + meta.getName())
                .addKeyValue("reason", reason)
                .log(message);
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        Event event = new EventBuilder()
                .withNewMetadata()
                .withGenerateName(meta.getName() + "-")
                .withNamespace(meta.getNamespace())
                .endMetadata()
                .withNewInvolvedObject()
                .withApiVersion(about.getApiVersion())
                .withKind(about.getKind())
                .withNamespace(meta.getNamespace())
                .withName(meta.getName())
                .withUid(meta.getUid())
                .endInvolvedObject()
                .withNewSource()
                .withComponent(source)
                .endSource()
                .withType(type)
                .withReason(reason)
                .withMessage(message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX)))
                .withFirstTimestamp(now)
                .withLastTimestamp(now)
                .withCount(1)
                .build();
        try {
            kubernetes.resource(event).create();
        } catch (KubernetesClientException e) {
            LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to record an event");
        }
    }
}
