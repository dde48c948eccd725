package dev.quoin.endpoint;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.peertls.PeerTlsPolicy.Mode;
import dev.quoin.endpoint.connection.TlsAdmission;
import dev.quoin.endpoint.tls.AutoTls;
import dev.quoin.endpoint.tls.CipherSuites;
import dev.quoin.endpoint.tls.ReloadingTls;
import dev.quoin.endpoint.tls.TlsFiles;
import dev.quoin.endpoint.tls.TlsFilesException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Validates the TLS flags, and loads the TLS context of each kind of listener that has a secure URL. */
final class TlsListeners {
    private static final Logger LOG = LoggerFactory.getLogger(TlsListeners.class);

    private static final List<String> HTTP = List.of("h2", "http/1.1");
    private static final List<String> HTTP_1 = List.of("http/1.1");

    private final @Nullable ReloadingTls client;
    private final @Nullable ReloadingTls clientHttp;
    private final @Nullable ReloadingTls metrics;
    private final @Nullable ReloadingTls peer;

    /** Null without {@code --peer-ca-key-file}. */
    private final @Nullable PeerProtection protection;

    private TlsListeners(EndpointSettings settings, TlsFiles clientFiles, TlsFiles peerFiles, PeerProtection shared)
            throws TlsFilesException {
        boolean split = !settings.clientHttp().isEmpty();
        // etcd compares a certificate with the source address on the peer and metrics listeners, not on those for
        // clients.
        TlsFiles anyOrigin = clientFiles.withAnyOrigin(true);
        client = open(anyOrigin, settings.client(), split ? List.of("h2") : HTTP);
        clientHttp = open(anyOrigin, settings.clientHttp(), HTTP);
        metrics = open(clientFiles, settings.metrics(), HTTP);
        protection = settings.hasPeerCa() ? shared : null;
        peer = settings.hasPeerCa()
                ? ReloadingTls.open(peerFiles, shared.credentials(), HTTP_1)
                : open(peerFiles, settings.peer(), HTTP_1);
    }

    static TlsListeners open(EndpointSettings settings, PeerProtection protection) throws EndpointException {
        requireOneSourceOfPeerTls(settings);
        protection.configure(settings);
        List<MemberUrl> clients = clientUrls(settings);
        try {
            // Checked even if no URL is secure, as in etcd.
            CipherSuites.check(settings.clientTls().cipherSuites());
            TlsFiles client = clientFiles(settings);
            TlsFiles peer = peerFiles(settings);
            checkNames(settings.peerTls());
            requireCertificate(clients, client, "--cert-file, --key-file", "client");
            requireCertificate(settings.metrics(), client, "--cert-file, --key-file", "metrics");
            warnOfPlainUrls(clients, client, "client", "--client-cert-auth");
            if (!settings.hasPeerCa()) {
                requireCertificate(settings.peer(), peer, "--peer-cert-file, --peer-key-file", "peer");
                warnOfPlainUrls(settings.peer(), peer, "peer", "--peer-client-cert-auth");
            }
            peer.checkKeyPair();
            settings.dialTls().checkKeyPair();
            return new TlsListeners(settings, client, peer, protection);
        } catch (TlsFilesException e) {
            throw new EndpointException(String.valueOf(e.getMessage()), e);
        }
    }

    /** A container applies its first configuration even if the check of the settings has found an error in it. */
    private static void requireOneSourceOfPeerTls(EndpointSettings settings) throws EndpointException {
        TlsFiles peer = settings.peerTls();
        boolean other = !peer.absent()
                || !settings.dialTls().absent()
                || settings.peerAutoTls()
                || !peer.trusted().toString().isEmpty()
                || !peer.equals(peer.withAnyName());
        if (settings.hasPeerCa() && other) {
            throw new EndpointException("--peer-ca-key-file supplies the peer certificate and the only trusted CAs;"
                    + " remove the other peer certificates, CAs and allowed names, and --peer-auto-tls");
        }
    }

    private static List<MemberUrl> clientUrls(EndpointSettings settings) {
        List<MemberUrl> clients = new ArrayList<>(settings.client());
        clients.addAll(settings.clientHttp());
        return clients;
    }

    /** Renews the self-signed certificates in time, until {@code timer} is shut down. The next handshake reads the new files. */
    static void keepRenewing(EndpointSettings settings, ScheduledExecutorService timer) {
        if (settings.clientAutoTls() && settings.clientTls().absent()) {
            keepRenewing(clientUrls(settings), settings, "client", timer);
        }
        if (settings.peerAutoTls() && settings.peerTls().absent()) {
            keepRenewing(settings.peer(), settings, "peer", timer);
        }
    }

    private static void keepRenewing(
            List<MemberUrl> urls, EndpointSettings settings, String kind, ScheduledExecutorService timer) {
        Runnable check = () -> {
            try {
                selfSigned(urls, settings, kind);
            } catch (TlsFilesException e) {
                LOG.atWarn().setCause(e).log("cannot renew the self-signed certificate");
            }
        };
        long millis = AutoTls.CHECK_INTERVAL.toMillis();
        Future<?> unused = timer.scheduleWithFixedDelay(check, millis, millis, TimeUnit.MILLISECONDS);
    }

    @Nullable
    TlsAdmission client(MemberUrl url, EventLoops loops) {
        return admission(url, client, loops, "client");
    }

    @Nullable
    TlsAdmission clientHttp(MemberUrl url, EventLoops loops) {
        return admission(url, clientHttp, loops, "client");
    }

    @Nullable
    TlsAdmission metrics(MemberUrl url, EventLoops loops) {
        return admission(url, metrics, loops, "client");
    }

    @Nullable
    TlsAdmission peer(MemberUrl url, EventLoops loops) {
        PeerProtection rules = protection;
        if (rules == null || peer == null) {
            return admission(url, peer, loops, "peer");
        }
        return new TlsAdmission(
                peer, loops.lookups(), "peer", () -> !url.secure() && rules.mode() == Mode.PREFERRED, rules::supervise);
    }

    private static @Nullable TlsAdmission admission(
            MemberUrl url, @Nullable ReloadingTls tls, EventLoops loops, String listener) {
        return !url.secure() || tls == null ? null : new TlsAdmission(tls, loops.lookups(), listener);
    }

    private static @Nullable ReloadingTls open(TlsFiles files, List<MemberUrl> urls, List<String> protocols)
            throws TlsFilesException {
        boolean wanted = urls.stream().anyMatch(MemberUrl::secure);
        return wanted ? ReloadingTls.open(files, protocols) : null;
    }

    /** The client TLS files. With {@code --auto-tls}, creates a self-signed certificate if there is none. */
    static TlsFiles clientFiles(EndpointSettings settings) throws TlsFilesException {
        return files(settings.clientTls(), settings.clientAutoTls(), clientUrls(settings), settings, "client");
    }

    /** The peer TLS files. With {@code --peer-auto-tls}, creates a self-signed certificate if there is none. */
    static TlsFiles peerFiles(EndpointSettings settings) throws TlsFilesException {
        return files(settings.peerTls(), settings.peerAutoTls(), settings.peer(), settings, "peer");
    }

    private static void checkNames(TlsFiles files) throws EndpointException {
        List<String> names = files.allowedCommonNames();
        List<String> hosts = files.allowedHostNames();
        if (!files.absent() && !names.isEmpty() && !hosts.isEmpty()) {
            throw new EndpointException("AllowedCN and AllowedHostname are mutually exclusive (cn=\""
                    + String.join(",", names) + "\", hostname=\"" + String.join(",", hosts) + "\")");
        }
    }

    private static TlsFiles files(
            TlsFiles given, boolean auto, List<MemberUrl> urls, EndpointSettings settings, String kind)
            throws TlsFilesException {
        if (!auto) {
            return given;
        }
        if (!given.absent()) {
            LOG.warn("ignoring {} auto TLS since certs given", kind);
            return given;
        }
        return given.with(selfSigned(urls, settings, kind));
    }

    private static TlsFiles selfSigned(List<MemberUrl> urls, EndpointSettings settings, String kind)
            throws TlsFilesException {
        Path directory = settings.dataDir().resolve("fixtures").resolve(kind);
        List<String> hosts = urls.stream().map(MemberUrl::host).distinct().toList();
        return settings.encrypted()
                ? AutoTls.sealedIn(directory, hosts, settings.selfSignedYears(), Instant.now())
                : AutoTls.in(directory, hosts, settings.selfSignedYears(), Instant.now());
    }

    private static void requireCertificate(List<MemberUrl> urls, TlsFiles files, String flags, String kind)
            throws EndpointException {
        for (MemberUrl url : urls) {
            if (url.secure() && files.absent() && kind.equals("metrics")) {
                throw new EndpointException(
                        "client TLS key/cert (" + flags + ") must be provided for metrics secure url " + url);
            }
            if (url.secure() && files.absent()) {
                throw new EndpointException("TLS key/cert (" + flags + ") must be provided for " + kind + " url " + url
                        + " with HTTPS scheme");
            }
        }
    }

    private static void warnOfPlainUrls(List<MemberUrl> urls, TlsFiles files, String kind, String authFlag) {
        for (MemberUrl url : urls) {
            if (url.secure() || (kind.equals("peer") && url.isFile())) {
                continue;
            }
            if (!files.absent()) {
                LOG.atWarn()
                        .addKeyValue(kind + "-url", url)
                        .log("scheme is HTTP while key and cert files are present; ignoring key and cert files");
            }
            if (files.clientCertificate()) {
                LOG.atWarn()
                        .addKeyValue(kind + "-url", url)
                        .log("scheme is HTTP while {} is enabled; ignoring client cert auth for this URL", authFlag);
            }
        }
    }
}
