package dev.quoin.tracing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.gocompat.pem.Pem;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporterBuilder;
import io.opentelemetry.sdk.trace.SpanLimits;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The environment variables of OpenTelemetry that count in etcd. Those for the address, the service's name and the
 * sampler do not, because etcd's flags always override them. As in Go's SDK, an invalid value is logged and ignored.
 */
final class OtelVariables {
    private static final Logger LOG = LoggerFactory.getLogger(OtelVariables.class);

    /** Spans that wait for the collector; later ones are dropped, so a slow collector never delays a call. */
    private static final int QUEUED_SPANS = 2048;

    private static final int QUEUED_SPANS_MAX = 65_536;
    private static final int BATCH_SPANS = 512;

    private final Map<String, String> environment;

    OtelVariables(Map<String, String> environment) {
        this.environment = environment;
    }

    AttributesBuilder resource() {
        AttributesBuilder attributes = Attributes.builder();
        pairs("OTEL_RESOURCE_ATTRIBUTES").forEach(attributes::put);
        return attributes;
    }

    /** Sets the headers, the compression and the time limit of each export. */
    OtlpGrpcSpanExporterBuilder configure(OtlpGrpcSpanExporterBuilder exporter) {
        String headers = exporterVariable("HEADERS");
        pairs(headers).forEach((name, value) -> {
            if (name.matches("[\\w.-]+") && !name.matches("(?i).*-bin")) {
                exporter.addHeader(name, value);
            } else {
                warnOfEntry(headers);
            }
        });
        if (text(exporterVariable("COMPRESSION")).filter("gzip"::equals).isPresent()) {
            exporter.setCompression("gzip");
        }
        return exporter.setTimeout(milliseconds(exporterVariable("TIMEOUT"), 10_000));
    }

    /** Returns TLS if a CA or a client's certificate is named, and otherwise plain text. */
    ChannelCredentials credentials() throws IOException {
        Optional<Path> authorities = text(exporterVariable("CERTIFICATE")).map(Path::of);
        Optional<Path> certificate =
                text(exporterVariable("CLIENT_CERTIFICATE")).map(Path::of);
        Optional<Path> key = text(exporterVariable("CLIENT_KEY")).map(Path::of);
        if (certificate.isPresent() != key.isPresent()) {
            throw new IOException(
                    "set both OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE and OTEL_EXPORTER_OTLP_CLIENT_KEY, or neither");
        }
        if (authorities.isEmpty() && certificate.isEmpty()) {
            return InsecureChannelCredentials.create();
        }
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
        if (authorities.isPresent()) {
            tls.trustManager(authorities.get().toFile());
        }
        if (certificate.isPresent()) {
            // gRPC reads only PKCS #8, and etcd also takes the older forms of RSA and EC keys.
            String pkcs8 = "-----BEGIN PRIVATE KEY-----\n"
                    + Base64.getMimeEncoder()
                            .encodeToString(Pem.privateKey(key.orElseThrow()).getEncoded())
                    + "\n-----END PRIVATE KEY-----\n";
            tls.keyManager(
                    new ByteArrayInputStream(Pem.read(certificate.get())),
                    new ByteArrayInputStream(pkcs8.getBytes(US_ASCII)));
        }
        return tls.build();
    }

    BatchSpanProcessor batches(SpanExporter exporter) {
        int queued = Math.min(number("OTEL_BSP_MAX_QUEUE_SIZE", 1, QUEUED_SPANS), QUEUED_SPANS_MAX);
        int batch = number("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", 1, BATCH_SPANS);
        return BatchSpanProcessor.builder(exporter)
                .setMaxQueueSize(queued)
                .setMaxExportBatchSize(batch > queued ? Math.min(BATCH_SPANS, queued) : batch)
                .setScheduleDelay(milliseconds("OTEL_BSP_SCHEDULE_DELAY", 5_000))
                .setExporterTimeout(milliseconds("OTEL_BSP_EXPORT_TIMEOUT", 30_000))
                .build();
    }

    /** Our spans have no events and no links, so the limits of those do not matter. */
    SpanLimits limits() {
        return SpanLimits.builder()
                .setMaxNumberOfAttributes(limit("ATTRIBUTE_COUNT_LIMIT", 128))
                .setMaxAttributeValueLength(limit("ATTRIBUTE_VALUE_LENGTH_LIMIT", Integer.MAX_VALUE))
                .build();
    }

    /** A negative limit means none. */
    private int limit(String name, int otherwise) {
        int limit = number(either("OTEL_SPAN_" + name, "OTEL_" + name), Integer.MIN_VALUE, otherwise);
        return limit < 0 ? Integer.MAX_VALUE : limit;
    }

    private String exporterVariable(String name) {
        return either("OTEL_EXPORTER_OTLP_TRACES_" + name, "OTEL_EXPORTER_OTLP_" + name);
    }

    private String either(String specific, String general) {
        return text(specific).isPresent() ? specific : general;
    }

    private Optional<String> text(String variable) {
        return Optional.ofNullable(environment.get(variable)).map(String::strip).filter(text -> !text.isEmpty());
    }

    private Duration milliseconds(String variable, int otherwise) {
        return Duration.ofMillis(number(variable, 1, otherwise));
    }

    private int number(String variable, int least, int otherwise) {
        String text = text(variable).orElse(String.valueOf(otherwise));
        try {
            int number = Integer.parseInt(text);
            if (number >= least) {
                return number;
            }
            LOG.warn("ignored {}={}, because it is below {}", variable, text, least);
        } catch (NumberFormatException e) {
            LOG.warn("ignored {}={}, because it is not a whole number", variable, text);
        }
        return otherwise;
    }

    /** Reads {@code NAME=VALUE,...}, whose values are percent-encoded. */
    private Map<String, String> pairs(String variable) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String entry : text(variable).map(text -> text.split(",", -1)).orElse(new String[0])) {
            String[] parts = entry.split("=", 2);
            if (parts.length < 2 || parts[0].isBlank()) {
                warnOfEntry(variable);
            } else {
                pairs.put(parts[0].strip(), decoded(parts[1].strip()));
            }
        }
        return pairs;
    }

    /** A plus sign stands for itself, and so does a value that is not percent-encoded. */
    private static String decoded(String value) {
        try {
            return URLDecoder.decode(value.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException e) {
            return value;
        }
    }

    /** The entry itself may be a secret. */
    private static void warnOfEntry(String variable) {
        LOG.warn("ignored an invalid entry of {}; write the variable as NAME=VALUE,NAME=VALUE", variable);
    }
}
