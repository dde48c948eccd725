package dev.quoin.launcher.process;

import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.lib.log.LogLevel;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import javax.crypto.Cipher;
import org.jspecify.annotations.Nullable;

/**
 * Puts the Amazon Corretto Crypto Provider before the JDK's providers. The handshake and the rules for certificates remain the
 * JDK's; ciphers, signatures and digests run in native code, and so are fast before any compiler has seen them.
 *
 * <p>The native library is loaded from the distribution's {@code lib/native}, where the build has unpacked it. The provider itself
 * would unpack it into a temporary directory, which may be read-only or {@code noexec}.
 */
final class NativeCryptography {
    /** A system property that names the provider, and is empty before its first use. The endpoint logs the provider where this is not set. */
    private static final String LOGGED = "quoin.tls.provider";

    /** A system property; {@code false} keeps the JDK's providers, such as a FIPS provider in {@code java.security}. */
    private static final String ENABLED = "quoin.tls.native";

    private static final String PACKAGE = "com.amazon.corretto.crypto.provider.";
    private static final String MESSAGE = "chose the provider of TLS cryptography";

    // The header of a 64-bit ELF file, and the offsets of three of its fields.
    private static final int ELF_HEADER_BYTES = 64;
    private static final int E_SHOFF = 40;
    private static final int E_SHENTSIZE = 58;
    private static final int E_SHNUM = 60;

    private NativeCryptography() {}

    /** Loading the provider takes a fifth of a second, which a process without ciphers and signatures saves. Does nothing the second time. */
    static void installOnFirstUse(Path home, LaunchLog log) {
        if (System.getProperty(LOGGED) == null) {
            System.setProperty(LOGGED, "");
            Security.insertProviderAt(new DeferredProvider(() -> install(home, log)), 1);
        }
    }

    /** Installs the provider if it can be loaded, and logs which one serves. Returns null if the JDK's providers do. */
    private static @Nullable Provider install(Path home, LaunchLog log) {
        Provider loaded = null;
        String error = "";
        try {
            if (!"false".equals(System.getProperty(ENABLED))) {
                loaded = load(home.resolve("lib/native"));
                Security.insertProviderAt(loaded, 1);
            }
        } catch (IOException | ReflectiveOperationException | LinkageError | SecurityException e) {
            error = e.toString();
        }
        String provider = providerOfAesGcm();
        System.setProperty(LOGGED, provider);
        if (error.isEmpty()) {
            log.write(LogLevel.INFO, MESSAGE, "provider", provider);
        } else {
            log.write(LogLevel.INFO, MESSAGE, "provider", provider, "native-provider-error", error);
        }
        return loaded;
    }

    /** Also runs the native provider's self-tests; if they fail, the next provider serves. */
    private static String providerOfAesGcm() {
        try {
            return Cipher.getInstance("AES/GCM/NoPadding").getProvider().getName();
        } catch (GeneralSecurityException e) {
            return "none";
        }
    }

    private static Provider load(Path directory) throws IOException, ReflectiveOperationException {
        String platform = System.getProperty("os.name") + "-" + System.getProperty("os.arch");
        Path library = directory.resolve(platform).resolve(System.mapLibraryName("amazonCorrettoCryptoProvider"));
        requireWhole(library);
        System.setProperty(PACKAGE + "useExternalLib", "true");
        System.setProperty(PACKAGE + "registerSecureRandom", "false");
        URL jar = directory.resolve("AmazonCorrettoCryptoProvider.jar").toUri().toURL();
        ClassLoader loader = new URLClassLoader(new URL[] {jar}, ClassLoader.getPlatformClassLoader()) {
            @Override
            protected String findLibrary(String name) {
                return library.toString();
            }
        };
        Class<?> type = loader.loadClass(PACKAGE + "AmazonCorrettoCryptoProvider");
        Provider provider = (Provider) type.getField("INSTANCE").get(null);
        if (type.getMethod("getLoadingError").invoke(provider) instanceof Throwable failure) {
            // The provider first reports that it skipped the library in its jar, and adds the real cause to that.
            Throwable[] causes = failure.getSuppressed();
            throw new IOException("cannot load " + library + ": " + (causes.length > 0 ? causes[0] : failure), failure);
        }
        return provider;
    }

    /** The dynamic linker ends the process with SIGBUS on a truncated library. An ELF file ends with its section headers. */
    private static void requireWhole(Path library) throws IOException {
        try (InputStream in = Files.newInputStream(library)) {
            ByteBuffer header = ByteBuffer.wrap(in.readNBytes(ELF_HEADER_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
            if (header.limit() < ELF_HEADER_BYTES
                    || header.getLong(E_SHOFF) + (long) header.getChar(E_SHENTSIZE) * header.getChar(E_SHNUM)
                            > Files.size(library)) {
                throw new IOException(library + " is truncated; install the distribution again");
            }
        }
    }
}
