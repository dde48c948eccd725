package dev.quoin.auth;

import com.google.protobuf.ByteString;
import dev.quoin.os.FailureText;
import dev.quoin.os.SecretFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The files of {@code priv-key} and {@code pub-key}, which may be replaced while the member runs. One thread at a time. */
final class JwtKeyFiles {
    private static final int FILE_BYTES_MAX = 1 << 20;

    private final String method;
    private final String privateFile;
    private final String publicFile;
    private @Nullable List<ByteString> loaded;

    /** A file that is not configured is the empty string. */
    JwtKeyFiles(String method, String privateFile, String publicFile) {
        this.method = method;
        this.privateFile = privateFile;
        this.publicFile = publicFile;
    }

    /** The key in the files, or null if they have not changed since a key was last returned. */
    @Nullable
    JwtKey readIfChanged() throws IOException {
        List<ByteString> content = List.of(read("priv-key", privateFile), read("pub-key", publicFile));
        if (content.equals(loaded)) {
            return null;
        }
        try {
            JwtKey key = JwtKey.of(
                    method, content.get(0).toByteArray(), content.get(1).toByteArray());
            loaded = content;
            return key;
        } catch (GeneralSecurityException e) {
            String files = (privateFile + " " + publicFile).strip();
            throw new IOException("no usable " + method + " key in [" + files + "]: " + e.getMessage(), e);
        }
    }

    private static ByteString read(String option, String file) throws IOException {
        if (file.isEmpty()) {
            return ByteString.EMPTY;
        }
        byte[] bytes;
        try {
            bytes = SecretFiles.read(Path.of(file), FILE_BYTES_MAX + 1);
        } catch (IOException e) {
            throw new IOException("cannot read " + option + "=" + file + ": " + FailureText.of(e, file), e);
        }
        if (bytes.length == 0 || bytes.length > FILE_BYTES_MAX) {
            throw new IOException(option + "=" + file + " is empty or larger than 1 MiB");
        }
        return ByteString.copyFrom(bytes);
    }
}
