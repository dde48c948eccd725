package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.x509.ChainVerifier;
import dev.quoin.gocompat.x509.PeerCa;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates that a member issues for itself from its {@code --peer-ca-key-file}. They and their keys exist only in
 * memory. The first use after the file or the hosts have changed, or after {@link #RENEWAL}, issues new ones. Thread-safe.
 */
public final class PeerCredentials {
    private static final Logger LOG = LoggerFactory.getLogger(PeerCredentials.class);

    static final Duration RENEWAL = Duration.ofDays(30);

    /** Far longer than {@link #RENEWAL}, so that a member whose clock is months ahead accepts the certificate. */
    static final Duration VALIDITY = Duration.ofDays(365);

    /** @param client names no host, because etcd would compare the hosts with the address that a connection comes from */
    record Issue(
            PeerCa authorities,
            List<X509Certificate> roots,
            List<String> hosts,
            Instant time,
            Identity server,
            Identity client) {}

    private final Reloaded<PeerCa> file;
    private final Supplier<List<String>> hosts;
    private final InstantSource clock;
    private Issue issue;

    /**
     * Reads the file.
     *
     * @param clientAuthorities the {@code --trusted-ca-file}, which must share no CA with the file; the empty path for none
     * @param hosts the hosts at which the others reach this member
     */
    public PeerCredentials(Path path, Path clientAuthorities, Supplier<List<String>> hosts, InstantSource clock)
            throws TlsFilesException {
        this.file = new Reloaded<>(List.of(path), first -> read(path, clientAuthorities));
        this.hosts = hosts;
        this.clock = clock;
        this.issue = issue(file.current(), hosts.get(), clock.instant());
    }

    private static PeerCa read(Path path, Path clientAuthorities) throws TlsFilesException {
        PeerCa authorities;
        try {
            authorities = PeerCa.read(path);
        } catch (IOException e) {
            throw new TlsFilesException("cannot use --peer-ca-key-file: " + e.getMessage());
        }
        if (!clientAuthorities.toString().isEmpty()
                && PemFile.read(clientAuthorities).certificates().stream().anyMatch(authorities::hasSigned)) {
            throw new TlsFilesException("--trusted-ca-file has a CA of --peer-ca-key-file, so a client could pose as a"
                    + " member; make a file for the members alone with 'quoin peer-ca create'");
        }
        return authorities;
    }

    private static Issue issue(PeerCa authorities, List<String> hosts, Instant now) throws TlsFilesException {
        try {
            Instant until = now.plus(VALIDITY);
            Identity server = Identity.of(authorities.issue(hosts, until));
            Identity client = Identity.of(authorities.issue(List.of(), until));
            LOG.atInfo()
                    .addKeyValue("authorities", authorities.ids())
                    .addKeyValue("hosts", hosts)
                    .log("issued this member's peer certificates");
            return new Issue(authorities, authorities.certificates(), hosts, now, server, client);
        } catch (GeneralSecurityException e) {
            throw new TlsFilesException("cannot issue a peer certificate from --peer-ca-key-file", e);
        }
    }

    synchronized Issue current() {
        PeerCa authorities = file.current();
        List<String> wanted = hosts.get();
        Instant now = clock.instant();
        if (!authorities.equals(issue.authorities)
                || !wanted.equals(issue.hosts)
                || now.isAfter(issue.time.plus(RENEWAL))) {
            try {
                issue = issue(authorities, wanted, now);
            } catch (TlsFilesException e) {
                LOG.atWarn().addKeyValue("error", e.getMessage()).log(Reloaded.FAILED);
                issue = new Issue(authorities, authorities.certificates(), wanted, now, issue.server, issue.client);
            }
        }
        return issue;
    }

    /** The CAs in use. It is another object after the file has changed. */
    public PeerCa authorities() {
        return current().authorities;
    }

    /** Whether the CAs in use vouch for the other side of a session. */
    public boolean trusts(SSLSession session) {
        List<X509Certificate> chain = ClientCertificates.chain(session);
        return !chain.isEmpty()
                && (verifies(chain, ChainVerifier.CLIENT_AUTH) || verifies(chain, ChainVerifier.SERVER_AUTH));
    }

    private boolean verifies(List<X509Certificate> chain, String usage) {
        try {
            ChainVerifier.verify(chain, current().roots, usage, clock.instant());
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }
}
