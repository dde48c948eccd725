package dev.quoin.compat.process;

import static dev.quoin.itests.support.tls.TestCertificate.authority;
import static dev.quoin.itests.support.tls.TestCertificate.leaf;
import static org.bouncycastle.asn1.x509.Extension.basicConstraints;
import static org.bouncycastle.asn1.x509.Extension.extendedKeyUsage;
import static org.bouncycastle.asn1.x509.Extension.keyUsage;
import static org.bouncycastle.asn1.x509.Extension.nameConstraints;
import static org.bouncycastle.asn1.x509.Extension.subjectAlternativeName;

import dev.quoin.itests.support.tls.TestCertificate;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.misc.MiscObjectIdentifiers;
import org.bouncycastle.asn1.misc.NetscapeCertType;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;

/**
 * Certificates, and where a member accepts each: {@code c} from a client, {@code p} from a peer that connects from
 * 127.0.0.1, {@code d} from a peer that it dials as {@code localhost}.
 */
final class CertificateTable {
    record Row(String name, String accepted, TestCertificate certificate) {}

    private static final String ALL = "cpd";
    private static final String NONE = "---";
    private static final ASN1ObjectIdentifier UNKNOWN = new ASN1ObjectIdentifier("2.999.1");
    private static final ExtendedKeyUsage SERVER = new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth);
    private static final ExtendedKeyUsage CLIENT = new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);

    final List<Row> rows = new ArrayList<>();
    /** The CA file. */
    final StringBuilder trusted = new StringBuilder();

    final TestCertificate root;
    final TestCertificate middle;

    CertificateTable() throws Exception {
        root = trust(authority("root").selfSigned());
        middle = authority("middle").by(root);
        usages();
        chains();
        authorities();
        names();
        algorithms();
    }

    private void usages() throws Exception {
        row("plain", ALL, leaf().by(root));
        row(
                "key encipherment only",
                ALL,
                leaf().critical(keyUsage, new KeyUsage(KeyUsage.keyEncipherment))
                        .by(root));
        row("server auth only", "--d", leaf().with(extendedKeyUsage, SERVER).by(root));
        row("client auth only", "cp-", leaf().with(extendedKeyUsage, CLIENT).by(root));
        ExtendedKeyUsage any = new ExtendedKeyUsage(KeyPurposeId.anyExtendedKeyUsage);
        row("any usage", ALL, leaf().with(extendedKeyUsage, any).by(root));
        ExtendedKeyUsage signing = new ExtendedKeyUsage(KeyPurposeId.id_kp_codeSigning);
        row("code signing only", NONE, leaf().with(extendedKeyUsage, signing).by(root));
        ASN1ObjectIdentifier type = MiscObjectIdentifiers.netscapeCertType;
        row(
                "nsCertType server",
                ALL,
                leaf().with(type, new NetscapeCertType(NetscapeCertType.sslServer))
                        .by(root));
        row(
                "nsCertType client",
                ALL,
                leaf().with(type, new NetscapeCertType(NetscapeCertType.sslClient))
                        .by(root));
        row(
                "critical nsCertType",
                NONE,
                leaf().critical(type, new NetscapeCertType(0xc0)).by(root));
        row("unknown extension", ALL, leaf().with(UNKNOWN, DERNull.INSTANCE).by(root));
        row(
                "unknown critical extension",
                NONE,
                leaf().critical(UNKNOWN, DERNull.INSTANCE).by(root));
        row(
                "a leaf that is a CA",
                ALL,
                leaf().critical(basicConstraints, new BasicConstraints(true)).by(root));
        row("expired", NONE, leaf().days(-2, -1).by(root));
        row("not yet valid", NONE, leaf().days(1, 2).by(root));
    }

    private void chains() throws Exception {
        TestCertificate below = leaf().by(middle);
        TestCertificate stranger = authority("stranger").selfSigned();
        row("in order", ALL, below.then(middle));
        row("root before intermediate", ALL, below.then(root, middle));
        row("doubled leaf", ALL, below.then(below, middle));
        row("an unrelated certificate", ALL, below.then(stranger, middle));
        row("intermediate missing", NONE, below);
        row("unknown CA, sent along", NONE, leaf().by(stranger).then(stranger));
        row("a CA with the root's name", NONE, leaf().by(authority("root").selfSigned()));
        row("self-signed", NONE, leaf().selfSigned());
        row("self-signed and trusted", ALL, trust(leaf().subject("CN=self").selfSigned()));
        row("leaf trusted, its CA not", ALL, trust(leaf().subject("CN=pinned").by(stranger)));
        row(
                "intermediate trusted, its CA not",
                ALL,
                leaf().by(trust(authority("anchor").by(stranger))));
        through("issued by a leaf", NONE, leaf().subject("CN=no CA"));
        through("intermediate of version 1", NONE, authority("v1").version1());
        through("intermediate expired", NONE, authority("old").days(-2, -1));
        through("intermediate for servers", "--d", authority("servers").with(extendedKeyUsage, SERVER));
        through("intermediate may not sign", NONE, authority("ku").with(keyUsage, new KeyUsage(KeyUsage.cRLSign)));
        TestCertificate last = authority("last")
                .critical(basicConstraints, new BasicConstraints(0))
                .by(root);
        TestCertificate beyond = authority("beyond").by(last);
        row("path length kept", ALL, leaf().by(last).then(last));
        row("path length exceeded", NONE, leaf().by(beyond).then(beyond, last));
    }

    private void authorities() throws Exception {
        under("root of version 1", ALL, authority("r1").version1());
        under("root expired", NONE, authority("r2").days(-2, -1));
        under(
                "root without basic constraints",
                NONE,
                authority("r3").without(basicConstraints).names("r3"));
        under("root for clients", "cp-", authority("r4").with(extendedKeyUsage, CLIENT));
        under("root with an unknown critical extension", NONE, authority("r5").critical(UNKNOWN, DERNull.INSTANCE));
        under("root signed with SHA-1", ALL, authority("r6").hash("SHA1"));
        GeneralSubtree[] local = subtree(GeneralName.dNSName, "localhost");
        GeneralSubtree[] other = subtree(GeneralName.dNSName, "example");
        GeneralSubtree[] loopback = subtree(GeneralName.iPAddress, "127.0.0.0/8");
        under("name permitted", ALL, authority("n1").critical(nameConstraints, new NameConstraints(local, null)));
        under("name not permitted", NONE, authority("n2").critical(nameConstraints, new NameConstraints(other, null)));
        under("network permitted", ALL, authority("n3").with(nameConstraints, new NameConstraints(loopback, null)));
        under("network excluded", NONE, authority("n4").with(nameConstraints, new NameConstraints(null, loopback)));
    }

    private void names() throws Exception {
        row("another address", "c--", leaf().names("127.0.0.9").by(root));
        row("address only", "cp-", leaf().names("127.0.0.1").by(root));
        row("host name only", ALL, leaf().names("localhost").by(root));
        row("upper case", ALL, leaf().names("LocalHost", "127.0.0.1").by(root));
        row(
                "common name only",
                "cp-",
                leaf().subject("CN=localhost").without(subjectAlternativeName).by(root));
        row("version 1", "cp-", leaf().version1().by(root));
        row("no common name", ALL, leaf().subject("O=etcd").by(root));
        row("URI only", "cp-", leaf().names("spiffe://cluster.test/member").by(root));
        row(
                "underscore and wildcard",
                ALL,
                leaf().names("etcd_1", "*.test", "localhost", "127.0.0.1").by(root));
    }

    private void algorithms() throws Exception {
        TestCertificate rsa = trust(authority("rsa").key("RSA", 2048).selfSigned());
        row("RSA", ALL, leaf().key("RSA", 2048).by(rsa));
        row("P-384 with SHA-384", ALL, leaf().key("EC", 384).hash("SHA384").by(root));
        row(
                "Ed25519",
                ALL,
                leaf().key("Ed25519", 255)
                        .by(trust(authority("ed").key("Ed25519", 255).selfSigned())));
        row("SHA-1", NONE, leaf().hash("SHA1").by(rsa));
        row("MD5", NONE, leaf().hash("MD5").by(rsa));
    }

    private static GeneralSubtree[] subtree(int kind, String name) {
        return new GeneralSubtree[] {new GeneralSubtree(new GeneralName(kind, name))};
    }

    private void through(String name, String accepted, TestCertificate.Builder intermediate) throws Exception {
        TestCertificate issuer = intermediate.by(root);
        row(name, accepted, leaf().by(issuer).then(issuer));
    }

    private void under(String name, String accepted, TestCertificate.Builder authority) throws Exception {
        row(name, accepted, leaf().by(trust(authority.selfSigned())));
    }

    private TestCertificate trust(TestCertificate certificate) throws Exception {
        trusted.append(certificate.chainPem());
        return certificate;
    }

    private void row(String name, String accepted, TestCertificate certificate) {
        rows.add(new Row(name, accepted, certificate));
    }
}
