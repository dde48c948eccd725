package dev.quoin.peer.http;

import dev.quoin.api.peertls.PeerTlsPolicy;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The service {@link PeerTlsPolicy}, which comes and goes with the bundle {@code endpoint}. Thread-safe. */
public final class TlsSource {
    /** In a container the member may start before the endpoint. */
    private static final int FIRST_SECONDS_MAX = 10;

    private final CountDownLatch first = new CountDownLatch(1);
    private volatile @Nullable PeerTlsPolicy service;
    private volatile boolean keyFile;

    /** A source that has its service, or will never get one. */
    public static TlsSource of(@Nullable PeerTlsPolicy service) {
        TlsSource source = new TlsSource();
        source.set(service);
        return source;
    }

    public void set(@Nullable PeerTlsPolicy next) {
        service = next;
        first.countDown();
    }

    /** Says whether the settings have a {@code --peer-ca-key-file}. If so, no connection is opened while the service is away. */
    public void expectKeyFile(boolean expected) {
        keyFile = expected;
    }

    /** Whether the settings or the service say that the member has a {@code --peer-ca-key-file}. */
    public boolean hasKeyFile() {
        return keyFile || mode() != PeerTlsPolicy.Mode.BY_SCHEME;
    }

    public @Nullable PeerTlsPolicy current() {
        return service;
    }

    PeerTlsPolicy.Mode mode() {
        PeerTlsPolicy present = service;
        if (present != null) {
            return present.mode();
        }
        return keyFile ? PeerTlsPolicy.Mode.REQUIRED : PeerTlsPolicy.Mode.BY_SCHEME;
    }

    /** As {@link #current}, but waits for the first service. */
    @Nullable
    PeerTlsPolicy await() {
        try {
            return first.await(FIRST_SECONDS_MAX, TimeUnit.SECONDS) ? service : null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
