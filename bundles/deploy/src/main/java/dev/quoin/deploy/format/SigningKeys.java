package dev.quoin.deploy.format;

import dev.quoin.os.FailureText;
import dev.quoin.os.SecretFiles;
import dev.quoin.os.Text;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads Ed25519 keys in the PEM form that {@code quoin deploy keygen} and OpenSSL write. */
public final class SigningKeys {
    public static final String ALGORITHM = "Ed25519";
    private static final int FILE_BYTES_MAX = 64 << 10;

    // Both encodings have a fixed length and a fixed beginning, and fill one line of a PEM file.
    private static final Pattern PUBLIC = Pattern.compile("MCowBQYDK2VwAyEA[A-Za-z0-9+/]{43}=");
    private static final Pattern PRIVATE = Pattern.compile("MC4CAQAwBQYDK2VwBCIEI[A-Za-z0-9+/]{43}");

    private SigningKeys() {}

    public static PrivateKey privateKey(Path file) throws DeployException {
        Matcher found = PRIVATE.matcher(read(file.toString()));
        if (!found.find()) {
            throw new DeployException(
                    file + " holds no unencrypted Ed25519 private key; 'quoin deploy keygen' makes one");
        }
        try {
            return KeyFactory.getInstance(ALGORITHM)
                    .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(found.group())));
        } catch (GeneralSecurityException e) {
            throw new DeployException("the private key in " + file + " is invalid", e);
        }
    }

    /** Returns the keys of one item of {@code --deploy-public-keys}, which is a key or the path of a file with keys. */
    public static List<PublicKey> publicKeys(String source) throws DeployException {
        Matcher found = PUBLIC.matcher(PUBLIC.matcher(source).find() ? source : read(source));
        List<PublicKey> keys = new ArrayList<>();
        try {
            while (found.find()) {
                keys.add(KeyFactory.getInstance(ALGORITHM)
                        .generatePublic(
                                new X509EncodedKeySpec(Base64.getDecoder().decode(found.group()))));
            }
        } catch (GeneralSecurityException e) {
            throw new DeployException("a public key in " + source + " is invalid", e);
        }
        if (keys.isEmpty()) {
            throw new DeployException(source + " holds no Ed25519 public key; 'quoin deploy keygen' makes one");
        }
        return keys;
    }

    /** Returns a file's text without comments. */
    private static String read(String file) throws DeployException {
        if (PRIVATE.matcher(file).find()) {
            throw new DeployException("a private key was given in place of a file name;"
                    + " give the path of a key file, and give members only the public key");
        }
        try {
            return Text.decode(SecretFiles.read(Path.of(file), FILE_BYTES_MAX)).replaceAll("#.*", "");
        } catch (NoSuchFileException e) {
            throw new DeployException("the key file " + file + " does not exist", e);
        } catch (IOException | InvalidPathException e) {
            throw new DeployException("cannot read the key file " + file + ": " + FailureText.of(e, file), e);
        }
    }
}
