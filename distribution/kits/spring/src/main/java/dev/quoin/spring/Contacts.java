package dev.quoin.spring;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.spring.LeaderWait.Contact;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a cluster with a leader answers a member that is not ready. A starting member serves no call, so the evidence is the codes
 * of its problems. A code that is not known here keeps the application waiting. {@code ProbesTest} provokes the codes in real members.
 */
record Contacts(QuoinProperties.@Nullable Member settings, Supplier<ClientSettings> client) {
    /** The code {@code searching} is absent: a member with a list needs the other copies to run, but not to be ready. */
    private static final Set<String> WITHOUT_LEADER = Set.of("joining", "bootstrapping", "no_leader");

    /** A learner that has caught up is promoted as soon as the voters connect to it. */
    private static final String UNPROMOTED = "unpromoted";

    /** Takes the members' client URLs, which are all that the application's own member bean tells about its host. */
    Contact of(Set<String> codes, List<String> clientUrls) {
        List<String> own = settings == null || settings.peerUrls().isEmpty() ? clientUrls : settings.peerUrls();
        if (codes.contains(UNPROMOTED) || (!own.isEmpty() && own.stream().noneMatch(Contacts::resolves))) {
            return Contact.UNREACHABLE;
        }
        return !Collections.disjoint(codes, WITHOUT_LEADER) && !joinedClusterReads()
                ? Contact.NO_LEADER
                : Contact.ANSWERED;
    }

    /** A member without data knows no leader until it has been added, which can take long. */
    private boolean joinedClusterReads() {
        if (settings == null || settings.join().isEmpty()) {
            return false;
        }
        ClientBuilder builder = Client.builder().proxyVariables(Map.of());
        client.get().applyTo(builder);
        Property.credentials("member.join-", settings.joinUsername(), settings.joinPassword())
                .accept(builder);
        try (Client cluster = builder.endpoints(settings.join()).build()) {
            return Checks.firstProblems(List.of(Checks.read(cluster))).isEmpty();
        }
    }

    private static boolean resolves(String url) {
        try {
            return !url.matches("https?://.*") || InetAddress.getAllByName(EtcdUrls.host(url)).length > 0;
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
