package dev.quoin.endpoint;

import dev.quoin.api.metrics.Meters;
import dev.quoin.endpoint.tls.ExpiringFile;
import dev.quoin.endpoint.tls.TlsFiles;
import dev.quoin.endpoint.tls.TlsFilesException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells when the certificates in the files of the TLS flags expire. Those that the member makes and renews itself are in no
 * such file. Thread-safe.
 */
final class CertificateExpiry {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);

    /** @param key null for a file of CAs */
    private record Source(String flag, Path file, @Nullable Path key) {}

    private record Due(Path file, X509Certificate certificate) {}

    private final Meters meters;
    private final InstantSource clock;
    private final Map<Source, ExpiringFile> files = new HashMap<>();
    private List<Source> sources = List.of();

    /** By flag. */
    private volatile Map<String, Due> due = Map.of();

    CertificateExpiry(Meters meters, InstantSource clock) {
        this.meters = meters;
        this.clock = clock;
    }

    /** Returns whether the settings name any file. */
    synchronized boolean configure(EndpointSettings settings) {
        TlsFiles client = settings.clientTls();
        TlsFiles peer = settings.peerTls();
        TlsFiles dial = settings.dialTls();
        sources = List.of(
                        new Source("cert-file", client.certificate(), client.key()),
                        new Source("trusted-ca-file", client.trusted(), null),
                        new Source("peer-cert-file", peer.certificate(), peer.key()),
                        new Source("peer-client-cert-file", dial.certificate(), dial.key()),
                        new Source("peer-trusted-ca-file", peer.trusted(), null),
                        new Source("peer-ca-key-file", settings.peerCaKeyFile(), null))
                .stream()
                .filter(source -> !source.file.toString().isEmpty())
                .toList();
        files.keySet().retainAll(sources);
        for (Source source : sources) {
            gauge(
                    "quoin_certificate_expiry_timestamp_seconds",
                    "When the certificate expires that must be replaced first in the file of a flag.",
                    source.flag,
                    certificate -> ExpiringFile.expiry(certificate).getEpochSecond());
            gauge(
                    "quoin_certificate_expiring",
                    "Whether a certificate in the file of a flag has less than both 30 days and a tenth of its validity left.",
                    source.flag,
                    certificate -> isExpiring(certificate) ? 1 : 0);
        }
        refresh();
        return !sources.isEmpty();
    }

    private void gauge(String name, String help, String flag, ToDoubleFunction<X509Certificate> value) {
        meters.gauge(
                name,
                help,
                () -> {
                    Due first = due.get(flag);
                    return first == null ? Double.NaN : value.applyAsDouble(first.certificate);
                },
                "flag",
                flag);
    }

    /** Looks at the files again. It may block. */
    synchronized void refresh() {
        List<X509Certificate> presented = new ArrayList<>();
        for (Source source : sources) {
            ExpiringFile file = files.computeIfAbsent(source, CertificateExpiry::open);
            if (file != null && source.key != null) {
                presented.addAll(file.certificates());
            }
        }
        Map<String, Due> next = new TreeMap<>();
        files.forEach((source, file) ->
                next.put(source.flag, new Due(source.file, file.firstDue(presented, clock.instant()))));
        due = next;
    }

    private static @Nullable ExpiringFile open(Source source) {
        try {
            return source.key == null
                    ? ExpiringFile.authorities(source.file)
                    : ExpiringFile.chain(source.file, source.key);
        } catch (TlsFilesException e) {
            LOG.debug("cannot read --{}, which the listeners report", source.flag, e);
            return null;
        }
    }

    private boolean isExpiring(X509Certificate certificate) {
        return clock.instant().isAfter(ExpiringFile.noticeBegins(certificate));
    }

    /** A sentence for each file with a certificate that is about to expire, or has expired. It does not block. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        due.forEach((flag, first) -> {
            if (isExpiring(first.certificate)) {
                Instant expiry = ExpiringFile.expiry(first.certificate);
                problems.add("the certificate \"" + first.certificate.getSubjectX500Principal() + "\" of --" + flag
                        + (expiry.isAfter(clock.instant()) ? " expires at " : " expired at ") + expiry
                        + "; replace it in " + first.file + ", which needs no restart");
            }
        });
        return problems;
    }
}
