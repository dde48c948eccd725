package dev.quoin.endpoint.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the certificate of a file that must be replaced first. Like the listeners, it keeps to the previous content while a
 * changed file cannot be used. Thread-safe, and may block.
 */
public final class ExpiringFile {
    private static final Duration NOTICE_MAX = Duration.ofDays(30);

    /** Tools that renew certificates do so with a third, and at the latest a tenth, of the validity left. */
    private static final int NOTICE_DIVISOR = 10;

    private static final Comparator<X509Certificate> BY_EXPIRY = Comparator.comparing(X509Certificate::getNotAfter);

    private final Reloaded<List<X509Certificate>> certificates;
    private final boolean chain;

    private ExpiringFile(Reloaded<List<X509Certificate>> certificates, boolean chain) {
        this.certificates = certificates;
        this.chain = chain;
    }

    /** A certificate that the member presents, with its intermediates. */
    public static ExpiringFile chain(Path certificate, Path key) throws TlsFilesException {
        return new ExpiringFile(
                Reloaded.silent(
                        List.of(certificate, key),
                        first -> Identity.read(certificate, key).chain()),
                true);
    }

    /** The CAs that the member trusts. */
    public static ExpiringFile authorities(Path file) throws TlsFilesException {
        return new ExpiringFile(
                Reloaded.silent(List.of(file), first -> {
                    List<X509Certificate> authorities = PemFile.read(file).certificates();
                    if (authorities.isEmpty()) {
                        throw new TlsFilesException("no PEM certificate in " + file);
                    }
                    return authorities;
                }),
                false);
    }

    /** The certificates that the file has now. */
    public List<X509Certificate> certificates() {
        return certificates.current();
    }

    /**
     * Returns the certificate that is due first. A CA does not count if the file has a later one of the same name. Nor does
     * one that has expired beside others that have not, unless it is the issuer of one of {@code presented}: bundles of CAs
     * carry those for years.
     *
     * @param presented the certificates that the member presents
     */
    public X509Certificate firstDue(List<X509Certificate> presented, Instant now) {
        List<X509Certificate> all = certificates();
        List<X509Certificate> authorities = chain ? all.subList(1, all.size()) : all;
        Stream<X509Certificate> needed = authorities.stream()
                .filter(one -> authorities.stream().noneMatch(other -> supersedes(other, one)))
                .filter(one -> expiry(one).isAfter(now)
                        || presented.stream()
                                .anyMatch(own -> own.getIssuerX500Principal().equals(one.getSubjectX500Principal())));
        Optional<X509Certificate> first = Stream.concat(all.stream().limit(chain ? 1 : 0), needed)
                .min(Comparator.comparing(ExpiringFile::noticeBegins));
        return first.orElseGet(() -> all.stream().max(BY_EXPIRY).orElseThrow());
    }

    private static boolean supersedes(X509Certificate later, X509Certificate earlier) {
        return later.getSubjectX500Principal().equals(earlier.getSubjectX500Principal())
                && BY_EXPIRY.compare(later, earlier) > 0;
    }

    public static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    /** When the last tenth of a certificate's validity begins, or its last 30 days if that is later. */
    public static Instant noticeBegins(X509Certificate certificate) {
        Duration tenth = Duration.between(certificate.getNotBefore().toInstant(), expiry(certificate))
                .dividedBy(NOTICE_DIVISOR);
        return expiry(certificate).minus(tenth.compareTo(NOTICE_MAX) < 0 ? tenth : NOTICE_MAX);
    }
}
