package dev.quoin.server.membership;

import dev.quoin.api.metrics.Meters;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the Quoin release of this member, and the one that each other member announced last, in the metrics and the log. No
 * behaviour depends on a release. Any thread.
 */
public final class Releases {
    /** The release that this bundle was built as. */
    public static final String OWN = own();

    /** The text becomes a metric's label. */
    private static final Pattern VERSION = Pattern.compile("etcd|\\d[\\w.+-]{0,63}");

    private static final Logger LOG = LoggerFactory.getLogger(Releases.class);

    private final Meters meters;
    private final Map<Long, String> byMember = new ConcurrentHashMap<>();

    public Releases(Meters meters) {
        this.meters = meters;
        meters.gauge("quoin_server_release", "1 for the release of Quoin that is running.", () -> 1, "release", OWN);
    }

    private static String own() {
        try (InputStream in = Objects.requireNonNull(Releases.class.getResourceAsStream("release.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Takes a member's answer to the question of {@link PeerReleases}. */
    void answered(long id, PeerSoftware software) {
        String release = software.release();
        if (!VERSION.matcher(release).matches()) {
            byMember.remove(id);
            return;
        }
        if (release.equals(byMember.put(id, release))) {
            return;
        }
        meters.gauge(
                "quoin_network_peer_release",
                "1 for the release of Quoin that a peer announced last, or for 'etcd'. 0 for the ones before.",
                () -> release.equals(byMember.get(id)) ? 1 : 0,
                "Remote",
                MemberIds.hex(id),
                "release",
                release);
        if (!release.equals(OWN) && !software.isEtcd()) {
            LOG.atInfo()
                    .addKeyValue("remote-member-id", MemberIds.hex(id))
                    .addKeyValue("remote-release", release)
                    .addKeyValue("local-release", OWN)
                    .log("a member runs another release of Quoin");
        }
    }

    /** Sets the gauges of all other members to 0. */
    public void retain(LongPredicate members) {
        byMember.keySet().removeIf(id -> !members.test(id));
    }
}
