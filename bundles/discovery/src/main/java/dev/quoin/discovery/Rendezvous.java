package dev.quoin.discovery;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.gocompat.net.Address;
import java.io.IOException;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The protocol common to v2 and v3 discovery: the first {@code size} members to register form the cluster.
 *
 * <p>While a member waits for the others to register, it logs the peers that it has found.
 */
final class Rendezvous {
    private static final Logger LOG = LoggerFactory.getLogger(Rendezvous.class);
    private static final long BACKOFF_MILLIS_MIN = 500;
    private static final long BACKOFF_MILLIS_MAX = 30_000;

    private interface Step<T> {
        T run() throws IOException, DiscoveryException, InterruptedException;
    }

    private final Registry registry;
    private final Set<String> announced = new HashSet<>();
    private int registrations;

    Rendezvous(Registry registry) {
        this.registry = registry;
    }

    String join(String id, String name, List<String> peerUrls) throws DiscoveryException, InterruptedException {
        int size = size();
        checkPlace(retry("cluster status check", registry::list), size, id);
        String urls = peerUrls.stream().sorted().map(url -> name + "=" + url).collect(Collectors.joining(","));
        boolean fresh = retry("register member itself", () -> {
            registrations++;
            return registry.register(new Registry.Entry(id, urls));
        });
        // After a retry the existing entry may be this member's own, whose response was lost.
        if (!fresh && registrations == 1) {
            throw new DiscoveryException("discovery: found duplicate id; check the data directory if the previous"
                    + " bootstrap succeeded, or use a new discovery token if it failed");
        }
        return await(size, id);
    }

    String members() throws DiscoveryException, InterruptedException {
        return await(size(), "");
    }

    private int size() throws DiscoveryException, InterruptedException {
        String text = retry("cluster status check", registry::size)
                .orElseThrow(() -> new DiscoveryException("discovery: size key not found"));
        if (!text.matches("\\+?0*[1-9]\\d{0,8}")) {
            throw new DiscoveryException("discovery: size key is bad");
        }
        return Integer.parseInt(text);
    }

    private static void checkPlace(Registry.Listing listing, int size, String id) throws DiscoveryException {
        List<Registry.Entry> entries = listing.entries();
        if (!id.isEmpty()
                && entries.size() >= size
                && entries.subList(0, size).stream()
                        .noneMatch(entry -> entry.id().equals(id))) {
            throw new DiscoveryException("discovery: cluster is full");
        }
    }

    private String await(int size, String id) throws DiscoveryException, InterruptedException {
        while (true) {
            Registry.Listing listing = retry("waiting for other nodes", registry::list);
            checkPlace(listing, size, id);
            List<Registry.Entry> found = listing.entries().stream().limit(size).toList();
            for (Registry.Entry entry : found) {
                if (announced.add(entry.id())) {
                    LOG.atInfo()
                            .addKeyValue("member", entry.id())
                            .addKeyValue("urls", entry.urls())
                            .log(
                                    entry.id().equals(id)
                                            ? "found self from discovery server"
                                            : "found peer from discovery server");
                }
            }
            if (found.size() == size) {
                LOG.atInfo().addKeyValue("found-peers", size).log("found all needed peers from discovery server");
                return cluster(found);
            }
            LOG.atInfo()
                    .addKeyValue("found-peers", found.size())
                    .addKeyValue("needed-peers", size - found.size())
                    .log("found peers from discovery server; waiting for more");
            retry("waiting for other nodes", () -> {
                registry.awaitChange(listing);
                return true;
            });
        }
    }

    private static String cluster(List<Registry.Entry> entries) throws DiscoveryException {
        String cluster = entries.stream().map(Registry.Entry::urls).collect(Collectors.joining(","));
        Set<String> names = new HashSet<>();
        for (String member : cluster.split(",", -1)) {
            int equals = member.indexOf('=');
            try {
                Address.parse(equals <= 0 ? "" : member.substring(equals + 1), "");
            } catch (URISyntaxException e) {
                throw new DiscoveryException(
                        "discovery: invalid URL in the registration \"" + member
                                + "\"; correct its --initial-advertise-peer-urls, and use a new discovery token",
                        e);
            }
            names.add(member.substring(0, equals));
        }
        if (names.size() != entries.size()) {
            throw new DiscoveryException(
                    "discovery: found duplicate name; give each member its own --name, and use a new discovery token");
        }
        return cluster;
    }

    @CanIgnoreReturnValue
    private static <T> T retry(String what, Step<T> step) throws DiscoveryException, InterruptedException {
        for (long backoff = BACKOFF_MILLIS_MIN; ; backoff = Math.min(2 * backoff, BACKOFF_MILLIS_MAX)) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            try {
                return step.run();
            } catch (IOException e) {
                LOG.atWarn()
                        .addKeyValue("reason", what)
                        .addKeyValue("error", e.toString())
                        .addKeyValue("backoff", Duration.ofMillis(backoff))
                        .log("retry connecting to discovery service");
                Thread.sleep(backoff);
            }
        }
    }
}
