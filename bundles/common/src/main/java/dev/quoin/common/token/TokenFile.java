package dev.quoin.common.token;

import dev.quoin.os.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a bearer token from a file that another program replaces, such as a projected volume of Kubernetes. */
public final class TokenFile {
    private static final int BYTES_MAX = 64 << 10;

    private TokenFile() {}

    /** Returns the token without surrounding white space. An exception names the file, and never quotes its content. */
    public static String read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException(file + " is not a readable regular file");
        }
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        }
        String token;
        try {
            token = Text.decode(bytes).strip();
        } catch (IOException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        if (bytes.length > BYTES_MAX || !token.matches("[!-~]+")) {
            throw new IOException(file + " does not hold one token of at most 64 KiB");
        }
        return token;
    }
}
