package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.pem.SystemAuthorities;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context for the current certificate, key and CAs. The pair and the CAs are reloaded separately, so that a pair
 * that is half replaced does not hold back a change of CAs. Thread-safe.
 */
final class TlsContexts {
    private static final Logger LOG = LoggerFactory.getLogger(TlsContexts.class);

    private record Built(@Nullable Identity identity, List<X509Certificate> roots, SslContext context) {}

    private final TlsFiles files;
    private final BiFunction<@Nullable Identity, CertificateTrust, SslContextBuilder> side;
    private final @Nullable Supplier<Identity> identity;
    private final Supplier<List<X509Certificate>> roots;
    private volatile Built built;

    /**
     * Reads the files.
     *
     * @param verifies whether the other side's certificate is verified; if not, the JVM's CAs are not loaded
     * @param side begins a context for a server or for a client
     */
    TlsContexts(
            TlsFiles files, boolean verifies, BiFunction<@Nullable Identity, CertificateTrust, SslContextBuilder> side)
            throws TlsFilesException {
        this.files = files;
        this.side = side;
        this.identity = files.absent()
                ? null
                : new Reloaded<Identity>(
                        List.of(files.certificate(), files.key()),
                        first -> Identity.read(files.certificate(), files.key()))::current;
        this.roots = files.trustsJvmAuthorities()
                ? new Reloaded<List<X509Certificate>>(List.of(), first -> verifies ? jvmAuthorities() : List.of())
                        ::current
                : new Reloaded<List<X509Certificate>>(
                        List.of(files.trusted()), first -> authorities(files.trusted(), first))::current;
        this.built = build(identity == null ? null : identity.get(), roots.get());
        ProviderLog.once();
    }

    /** Takes the certificate and the CAs from suppliers, which return the same objects until those change. */
    TlsContexts(
            TlsFiles options,
            Supplier<Identity> identity,
            Supplier<List<X509Certificate>> roots,
            BiFunction<@Nullable Identity, CertificateTrust, SslContextBuilder> side)
            throws TlsFilesException {
        this.files = options;
        this.side = side;
        this.identity = identity;
        this.roots = roots;
        this.built = build(identity.get(), roots.get());
        ProviderLog.once();
    }

    /** The context for the next connection. A new context resumes none of the client sessions of the one before. */
    @SuppressWarnings("ReferenceEquality") // a reload makes a new object
    SslContext current() {
        Identity own = identity == null ? null : identity.get();
        List<X509Certificate> trusted = roots.get();
        Built known = built;
        if (known.identity != own || known.roots != trusted) {
            try {
                known = build(own, trusted);
            } catch (TlsFilesException e) {
                LOG.atWarn().addKeyValue("error", e.getMessage()).log(Reloaded.FAILED);
                known = new Built(own, trusted, known.context);
            }
            built = known;
        }
        return known.context;
    }

    /** Verifies certificates with the current CAs. */
    CertificateTrust trust() {
        return new CertificateTrust(roots.get(), files);
    }

    private Built build(@Nullable Identity own, List<X509Certificate> trusted) throws TlsFilesException {
        try {
            SslContextBuilder builder = side.apply(own, new CertificateTrust.Resumable(trusted, files))
                    .sslProvider(SslProvider.JDK)
                    .protocols(files.versions());
            if (files.cipherSuites().isEmpty()) {
                builder.ciphers(null, (none, defaults, supported) -> CipherSuites.withChaCha20(defaults, supported));
            } else {
                builder.ciphers(CipherSuites.allowed(files.cipherSuites()), SupportedCipherSuiteFilter.INSTANCE);
            }
            return new Built(own, trusted, builder.build());
        } catch (SSLException | IllegalArgumentException e) {
            throw new TlsFilesException("cannot use " + files.certificate(), e);
        }
    }

    /**
     * A file without certificates is accepted at start, as in etcd, and then no certificate is trusted. On a reload it
     * is an error, since the file is probably being written.
     */
    private static List<X509Certificate> authorities(Path file, boolean first) throws TlsFilesException {
        List<X509Certificate> authorities = PemFile.read(file).certificates();
        if (authorities.isEmpty() && !first) {
            throw new TlsFilesException("no PEM certificate in " + file);
        }
        if (authorities.isEmpty()) {
            LOG.atWarn()
                    .addKeyValue("path", file)
                    .log("the CA file holds no PEM certificate; no certificate is trusted");
        }
        return authorities;
    }

    private static List<X509Certificate> jvmAuthorities() throws TlsFilesException {
        try {
            return SystemAuthorities.of(System.getenv());
        } catch (GeneralSecurityException e) {
            throw new TlsFilesException("cannot read the JVM's trust store", e);
        }
    }
}
