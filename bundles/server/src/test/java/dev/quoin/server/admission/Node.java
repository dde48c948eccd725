package dev.quoin.server.admission;

import dev.quoin.server.admission.PeerState.Phase;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.PeerSurvey.Kind;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.admission.View.Link;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.membership.WriteCounters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A process for the planner's tests. It begins as a healthy voter of m1 to m3, of which m1 leads, and a test changes what differs. */
final class Node {
    static final WriteCounters AT_FORK = new WriteCounters(10, 1, 0);

    long id;
    String name;
    String url;
    String token = "etcd-cluster";
    Mode mode = Mode.LIST;
    Phase phase = Phase.ADMITTING;
    long clusterId = 7;
    String version = "3.5.0";
    long leader = id(1);
    List<ClusterMember> members = new ArrayList<>(List.of(voter(1), voter(2), voter(3)));
    List<ClusterMember> founders = List.of();
    Removal removal = Removal.NONE;
    long logIndex = 20;
    boolean appliedAll = true;
    boolean caughtUp = true;
    boolean served = true;
    boolean mayBootstrap;
    WriteCounters writes = AT_FORK;
    List<Fork> forks = List.of();
    Map<String, String> listed = list(1, 2, 3);
    String directory = "/data";
    final Set<Fact> facts = EnumSet.of(Fact.ASKED_SINCE_CAUGHT_UP);
    final List<PeerState> apartFrom = new ArrayList<>();
    final List<PeerState> callers = new ArrayList<>();
    final List<Long> withoutCertificate = new ArrayList<>();
    final Map<Long, Duration> silences = new HashMap<>();
    final List<Answer> moreAnswers = new ArrayList<>();

    Node(int number) {
        id = id(number);
        name = "m" + number;
        url = url(number);
    }

    static long id(int number) {
        return MemberIds.draw(new Random(number));
    }

    static String url(int number) {
        return "http://m" + number + ":2380";
    }

    static ClusterMember voter(int number) {
        return new ClusterMember(
                id(number), List.of(url(number)), false, "m" + number, List.of("http://m" + number + ":2379"));
    }

    static ClusterMember learner(int number) {
        return new ClusterMember(
                id(number),
                List.of(url(number)),
                true,
                "m" + number,
                voter(number).clientUrls());
    }

    static Map<String, String> list(int... numbers) {
        Map<String, String> list = new TreeMap<>();
        IntStream.of(numbers).forEach(number -> list.put("m" + number, url(number)));
        return list;
    }

    static Fork restore(long id, long checksum) {
        return new Fork(id, 1, 1, 1, AT_FORK, 0, checksum, List.of());
    }

    /** It has lost its disk, and drawn a new ID. */
    Node empty() {
        id = MemberIds.draw(new Random(id));
        phase = Phase.EMPTY;
        clusterId = 0;
        leader = 0;
        members.clear();
        caughtUp = false;
        return this;
    }

    /** It leads a cluster of its own. */
    Node alone(Fork... history) {
        members.removeIf(member -> member.id() != id);
        leader = id;
        forks = List.of(history);
        return this;
    }

    Node forced() {
        List<Long> others = members.stream()
                .map(ClusterMember::id)
                .filter(other -> other != id)
                .toList();
        return alone(new Fork(id, id, 2, 20, AT_FORK, 0, 0, others));
    }

    /** Its last fork has raised the revision. */
    Node raisedBy(long revisions) {
        List<Fork> all = new ArrayList<>(forks);
        all.add(all.remove(all.size() - 1).withRaisedBy(revisions));
        forks = all;
        return at(writes.revision() + revisions);
    }

    Node leaderless() {
        leader = 0;
        phase = Phase.RUNNING;
        return this;
    }

    Node listing(int... numbers) {
        listed = list(numbers);
        return this;
    }

    Node at(long revision) {
        writes = new WriteCounters(revision, 1, 0);
        return this;
    }

    Node with(Fact... more) {
        facts.addAll(List.of(more));
        return this;
    }

    Node silentFor(int number, int seconds) {
        silences.put(id(number), Duration.ofSeconds(seconds));
        return this;
    }

    PeerState state() {
        boolean learner = members.stream().anyMatch(member -> member.id() == id && member.learner());
        String forceRequest = directory + "/force-new-cluster";
        return new PeerState(
                new ClusterMember(id, List.of(url), learner, name, List.of()),
                token,
                "",
                learner ? Phase.RUNNING : phase,
                url.hashCode(),
                clusterId,
                version,
                leader,
                members,
                founders,
                removal,
                new PeerState.Details(
                        2, logIndex, appliedAll, caughtUp, writes, forks, listed, forceRequest, served, mayBootstrap));
    }

    /** These processes answer at their URLs, and those that have data and the right IDs are connected. All others are silent. */
    View view(Node newcomer, Node... running) {
        Map<String, Answer> answers = new TreeMap<>();
        listed.values().forEach(each -> answers.put(each, new Answer(each, Kind.SILENT, null, "timed out")));
        moreAnswers.forEach(answer -> answers.put(answer.url(), answer));
        List<Node> nodes = Stream.of(Stream.of(this), Stream.of(running), Stream.ofNullable(newcomer))
                .flatMap(each -> each)
                .toList();
        nodes.forEach(node -> answers.put(node.url, new Answer(node.url, Kind.STATE, node.state(), "")));
        return new View(
                mode,
                state(),
                facts,
                List.copyOf(answers.values()),
                other -> {
                    boolean connected =
                            nodes.stream().anyMatch(node -> node.id == other && node.clusterId == clusterId);
                    return new Link(
                            connected,
                            connected && other != id,
                            silences.getOrDefault(other, Duration.ZERO),
                            Removal.NONE,
                            withoutCertificate.contains(other));
                },
                apartFrom,
                callers,
                newcomer == null ? null : newcomer.state());
    }

    Step next(Node... running) {
        return Planner.next(view(null, running));
    }

    Step askedBy(Node newcomer, Node... running) {
        return Planner.next(view(newcomer, running));
    }

    static Obstacle obstacle(Step step) {
        return step instanceof Step.Wait wait ? wait.obstacle() : null;
    }
}
