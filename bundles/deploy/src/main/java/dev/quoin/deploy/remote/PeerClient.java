package dev.quoin.deploy.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.server.V2Requests;
import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Peer.Contact;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.local.Services;
import dev.quoin.rpc.etcdserverpb.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the other members on their peer ports. Thread-safe; the methods block. */
public final class PeerClient {
    static final String PATH = "/quoin/deploy/";
    /** Names the member for which a request is meant, since another one may have taken over its URL. */
    static final String RECIPIENT = "x-quoin-member";

    private static final Logger LOG = LoggerFactory.getLogger(PeerClient.class);
    /** The time after which a member that does not answer is down, and no longer just restarting. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Duration SLOW_LIMIT = Duration.ofSeconds(30);

    /** The answer to {@code progress}. */
    public record Heartbeat(boolean healthy, Progress progress) {}

    private final Services services;
    private final Duration limit;
    private final Map<String, Long> failingSince = new ConcurrentHashMap<>();

    public PeerClient(Services services, Duration electionTimeout) {
        this.services = services;
        limit = electionTimeout.multipliedBy(2).plusSeconds(3);
    }

    static String id(Member member) {
        return Long.toHexString(member.getID());
    }

    static String name(Member member) {
        return member.getName().isEmpty() ? id(member) : member.getName();
    }

    /** Returns the view of the membership that a learner has too, whereas it refuses {@code MemberList}. */
    V2Requests membership() throws IOException {
        return services.servingMember().v2().orElseThrow(() -> new IOException("the member is stopping"));
    }

    List<Member> otherMembers() throws IOException {
        long self = services.servingMember().header().getMemberId();
        return membership().members().stream()
                .filter(member -> member.getID() != self)
                .toList();
    }

    /** Asks all other members at once. */
    List<Peer> progress(List<String> expected) throws IOException {
        List<Member> members = otherMembers();
        Map<String, PeerResponse> answers = ask(members, "progress", "", limit);
        failingSince.keySet().retainAll(members.stream().map(PeerClient::id).toList());
        List<Peer> peers = new ArrayList<>();
        for (Member member : members) {
            String id = id(member);
            PeerResponse answer = answers.get(id);
            Heartbeat heartbeat = parse(answer, Heartbeat.class).orElse(new Heartbeat(false, Progress.NONE));
            boolean lacksPages = answer != null && answer.status() == 404;
            Contact contact = contact(id, heartbeat, lacksPages, expected.contains(id));
            peers.add(new Peer(id, name(member), member.getIsLearner(), contact, heartbeat.progress()));
        }
        return peers;
    }

    /**
     * Judges a member by its answer, and by how long it has given no good one.
     *
     * @param lacksPages whether it runs, but does not know the pages of this bundle
     * @param expected whether it is known to follow deployments
     */
    private Contact contact(String id, Heartbeat heartbeat, boolean lacksPages, boolean expected) {
        // A member that is changing may have no leader, because the change restarts it.
        boolean follows = heartbeat.healthy() || heartbeat.progress().phase() == Progress.Phase.CHANGING;
        // An expected member that lacks the pages may just be updating the bundle deploy.
        if (follows || (lacksPages && !expected)) {
            failingSince.remove(id);
            return follows ? Contact.FOLLOWS : Contact.UNMANAGED;
        }
        long since = failingSince.computeIfAbsent(id, key -> System.nanoTime());
        if (System.nanoTime() - since < PATIENCE.toNanos()) {
            return Contact.SUSPECT;
        }
        return lacksPages ? Contact.UNMANAGED : Contact.DOWN;
    }

    /** Asks those of the other members that have these IDs, and returns the valid answers by ID. */
    <T extends Record> Map<String, T> collect(List<String> ids, String page, String body, Class<T> type)
            throws IOException {
        Map<String, T> found = new TreeMap<>();
        List<Member> members = otherMembers().stream()
                .filter(member -> ids.contains(id(member)))
                .toList();
        ask(members, page, body, SLOW_LIMIT)
                .forEach((id, answer) -> parse(answer, type).ifPresent(value -> found.put(id, value)));
        return found;
    }

    /**
     * Returns the answers of those members that follow deployments, for a member that does not serve yet.
     *
     * @throws IOException if no member has told whether it does
     */
    public List<ClusterProviders> providers(List<Member> members) throws IOException {
        Collection<PeerResponse> answers =
                ask(members, ClusterProviders.PAGE, "", limit).values();
        List<ClusterProviders> found = answers.stream()
                .flatMap(answer -> parse(answer, ClusterProviders.class).stream())
                .toList();
        if (found.isEmpty() && !members.isEmpty() && answers.stream().noneMatch(answer -> answer.status() == 404)) {
            throw new IOException("no member says which providers are deployed");
        }
        return found;
    }

    /** Returns the part of a jar that begins at an offset; it is empty if the member does not deliver one. */
    byte[] part(Member member, Artifact jar, long offset) {
        PeerResponse answer = ask(List.of(member), "jar?sha256=" + jar.sha256() + "&offset=" + offset, "", SLOW_LIMIT)
                .get(id(member));
        return answer == null || answer.status() != 200 ? new byte[0] : answer.body();
    }

    private static <T extends Record> Optional<T> parse(@Nullable PeerResponse answer, Class<T> type) {
        try {
            return answer == null || answer.status() != 200
                    ? Optional.empty()
                    : Optional.of(Json.read(new String(answer.body(), UTF_8), type));
        } catch (DeployException invalid) {
            return Optional.empty();
        }
    }

    private Map<String, PeerResponse> ask(List<Member> members, String page, String body, Duration timeout) {
        List<CompletableFuture<PeerResponse>> sent = members.stream()
                .map(member -> send(member, page, body, timeout))
                .toList();
        Map<String, PeerResponse> answers = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            try {
                answers.put(id(member), services.await(sent.get(i), timeout.multipliedBy(member.getPeerURLsCount())));
            } catch (IOException e) {
                LOG.debug("{} does not answer: {}", name(member), e.getMessage());
            }
        }
        return answers;
    }

    /** Tries the member's URLs one after the other. */
    private CompletableFuture<PeerResponse> send(Member member, String page, String body, Duration timeout) {
        CompletableFuture<PeerResponse> answer =
                CompletableFuture.failedFuture(new IOException("the bundle peer is not running"));
        PeerTransports transports = services.peers.get();
        if (transports != null) {
            PeerRequests requests = transports.requests();
            for (String url : member.getPeerURLsList()) {
                PeerRequest request = new PeerRequest(
                        url,
                        body.isEmpty() ? "GET" : "POST",
                        PATH + page,
                        Map.of(RECIPIENT, id(member)),
                        body.getBytes(UTF_8),
                        timeout);
                answer = answer.exceptionallyCompose(failure -> requests.send(request));
            }
        }
        return answer;
    }
}
