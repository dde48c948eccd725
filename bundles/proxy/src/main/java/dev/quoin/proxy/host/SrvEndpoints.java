package dev.quoin.proxy.host;

import dev.quoin.api.discovery.SrvRecord;
import dev.quoin.client.ClientTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a proxy's endpoints in DNS. By default it keeps those whose certificate is valid for the domain. */
public final class SrvEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(SrvEndpoints.class);
    private static final int HANDSHAKE_MILLIS_MAX = 5_000;

    private SrvEndpoints() {}

    /** Empty if no domain is given, or if no endpoint passes the check. */
    public static List<SrvRecord> find(ProxyRun run, String domain, String serviceName, boolean insecure, String caFile)
            throws ProxyException, IOException, InterruptedException {
        if (domain.isEmpty()) {
            return List.of();
        }
        List<SrvRecord> found = run.discover(discovery -> discovery.clientEndpoints(domain, serviceName));
        LOG.atInfo()
                .addKeyValue("srv-server", domain)
                .addKeyValue("endpoints", found.stream().map(SrvRecord::url).toList())
                .log("discovered cluster from SRV");
        if (insecure) {
            return found;
        }
        SSLContext tls =
                ClientTls.fromFiles(Settings.file(caFile), null, null, false).sslContext();
        List<SrvRecord> valid = new ArrayList<>();
        for (SrvRecord record : found) {
            try {
                verify(tls, record, domain);
                valid.add(record);
            } catch (IOException e) {
                LOG.atWarn()
                        .addKeyValue("srv-server", domain)
                        .addKeyValue("endpoint", record.url())
                        .addKeyValue("error", e.getMessage())
                        .log("failed to validate discovered endpoints");
            }
        }
        return valid;
    }

    private static void verify(SSLContext tls, SrvRecord record, String domain) throws IOException {
        if (!record.secure()) {
            throw new IOException("\"" + record.url() + "\" is insecure; --insecure-discovery accepts it");
        }
        String name = domain.endsWith(".") ? domain.substring(0, domain.length() - 1) : domain;
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(record.host(), record.port()), HANDSHAKE_MILLIS_MAX);
            plain.setSoTimeout(HANDSHAKE_MILLIS_MAX);
            try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, name, record.port(), true)) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                socket.startHandshake();
            }
        }
    }
}
