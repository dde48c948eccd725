package dev.quoin.api.jvm;

import java.util.OptionalLong;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The member's share of the JVM. Bundles size their limits by this class instead of {@link Runtime#maxMemory}, and set no
 * system properties. The values do not change while bundles run. It is thread-safe.
 */
public final class MemberJvm {
    /** The system property in which {@code bin/etcd} passes the limit of direct memory. */
    private static final String DIRECT_MIB = "quoin.direct-mib";

    private record Share(long heapBytes, long directBytes, Properties properties) {}

    private static volatile @Nullable Share embedded;

    private MemberJvm() {}

    /** Called through reflection by {@code quoin-embedded}, on its own copy of this class, before it starts a bundle. */
    static void embed(long heapBytes, long directBytes, Properties properties) {
        embedded = new Share(heapBytes, directBytes, properties);
    }

    /** Returns the bytes of heap that the member may use. Unless it is embedded, that is the whole heap. */
    public static long heapBytes() {
        Share share = embedded;
        return share == null ? Runtime.getRuntime().maxMemory() : share.heapBytes();
    }

    /** Returns the bytes of direct memory that the member may use, or empty if it has not been told. */
    public static OptionalLong directBytes() {
        Share share = embedded;
        if (share != null) {
            return OptionalLong.of(share.directBytes());
        }
        Long mebibytes = Long.getLong(DIRECT_MIB);
        return mebibytes == null ? OptionalLong.empty() : OptionalLong.of(mebibytes << 20);
    }

    /**
     * Returns mutable properties that outlive a bundle and are shared with the other members in this JVM. These are the system
     * properties, except that embedded members share a separate instance.
     */
    public static Properties properties() {
        Share share = embedded;
        return share == null ? System.getProperties() : share.properties();
    }
}
