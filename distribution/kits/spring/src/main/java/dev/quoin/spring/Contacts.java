package dev.quoin.spring;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.spring.LeaderWait.Contact;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a cluster with a leader answers a member that is not ready. A starting member serves no call, so the evidence is the text
 * of its readiness check. A text that is not known here keeps the application waiting. {@code ProbesTest} provokes the texts in real members.
 */
record Contacts(QuoinProperties.@Nullable Member settings, Supplier<ClientSettings> client) {
    /** A member with a list adds a colon and a reason to the first text. It needs the other copies to run, but not to be ready. */
    private static final Pattern WITHOUT_LEADER = Pattern.compile(String.join(
            "|",
            "looking for its cluster(?!:)",
            "bootstrapping the cluster",
            "waiting for a leader",
            "etcdserver: (no leader|leader changed|request timed out)",
            Pattern.quote(LocalMembers.SILENT)));

    /** A learner that has caught up is promoted as soon as the voters connect to it. */
    private static final String UNPROMOTED = "waits for its promotion";

    /** Takes the members' client URLs, which are all that the application's own member bean tells about its host. */
    Contact of(String problem, List<String> clientUrls) {
        List<String> own = settings == null || settings.peerUrls().isEmpty() ? clientUrls : settings.peerUrls();
        if (problem.contains(UNPROMOTED) || (!own.isEmpty() && own.stream().noneMatch(Contacts::resolves))) {
            return Contact.UNREACHABLE;
        }
        return WITHOUT_LEADER.matcher(problem).find() && !joinedClusterReads() ? Contact.NO_LEADER : Contact.ANSWERED;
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
            return Checks.firstProblem(List.of(Checks.read(cluster))).isEmpty();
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
