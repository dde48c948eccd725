package dev.quoin.launcher.process;

import java.security.Provider;
import java.security.Security;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the place of a security provider until some code first asks for an algorithm that uses a key, and then has it installed.
 * Digests and random numbers do not count, because every start needs a few.
 *
 * <p>Only that first look-up waits. Those that begin meanwhile get the JDK's providers: the new provider's self-tests are among them.
 */
final class DeferredProvider extends Provider {
    private static final long serialVersionUID = 1;
    private static final Set<String> KEYED =
            Set.of("Cipher", "KeyAgreement", "KeyFactory", "KeyPairGenerator", "Mac", "Signature");

    /** The caller may be initializing a class that the installation needs, so it does not wait for ever. */
    private static final long WAIT_MILLIS_MAX = 10_000;

    private final AtomicBoolean asked = new AtomicBoolean();

    /** Created in advance, so that the provider's class loader and threads do not retain the bundle that asks first. */
    private final transient Thread installer;

    private transient volatile @Nullable Provider installed;

    /** {@code install} registers the real provider and returns it, or returns null if there is none. */
    DeferredProvider(Supplier<@Nullable Provider> install) {
        super("QuoinDeferred", "1", "installs the native provider when it is first needed");
        installer = new Thread(() -> installed = install.get(), "quoin-cryptography");
        installer.setDaemon(true);
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // other look-ups must not wait for the installation
    public @Nullable Service getService(String type, String algorithm) {
        if (KEYED.contains(type) && asked.compareAndSet(false, true)) {
            Security.removeProvider(getName());
            installer.start();
            try {
                installer.join(WAIT_MILLIS_MAX);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        // A look-up keeps the list of providers with which it began.
        Provider real = installed;
        return real == null ? null : real.getService(type, algorithm);
    }
}
