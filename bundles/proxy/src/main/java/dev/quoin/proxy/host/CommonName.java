package dev.quoin.proxy.host;

import java.security.cert.X509Certificate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/**
 * The common name of a proxy's own certificate, which a member may take for a user.
 *
 * <p>The gRPC proxy does not start with such a name. If a rotation brings one, it logs a warning and keeps its previous
 * certificate. The v2 proxy only warns, because it adds {@code X-Forwarded-For}, by which a Quoin member ignores the
 * name. An etcd member with authentication does not ignore it, so in front of etcd the name must be no user's.
 */
public final class CommonName {
    private static final Pattern IN_SUBJECT =
            Pattern.compile("(?:^|(?<!\\\\)(?:\\\\\\\\)*[,+])CN=((?:\\\\.|[^,+\\\\])+)");

    private CommonName() {}

    /** The name, or the empty string. */
    public static String of(X509Certificate certificate) {
        Matcher name = IN_SUBJECT.matcher(certificate.getSubjectX500Principal().getName(X500Principal.RFC2253));
        return name.find() ? name.group(1) : "";
    }
}
