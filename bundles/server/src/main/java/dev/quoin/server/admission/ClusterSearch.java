package dev.quoin.server.admission;

import dev.quoin.gocompat.datadir.DataLayout;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.ClusterLookup;
import dev.quoin.server.bootstrap.ListedPlace;
import dev.quoin.server.bootstrap.RemoteCluster;
import dev.quoin.server.bootstrap.StartWaits;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.membership.Version;
import dev.quoin.server.membership.WaitLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster of a member that has {@code --members} and no data. One thread calls {@link #ask} and {@link #decide} in turn, and never
 * overlaps two rounds.
 *
 * <p>The member draws a random ID and keeps it on its disk, so an ID never returns with an empty log. If a listed member has data, this one
 * asks to be added under that ID. If all report that they have none, it proposes the cluster of their IDs, and bootstraps it once all
 * propose the same. A proposal only ever changes to newer disks, and no longer changes once its member has decided. So two members cannot
 * bootstrap different clusters, even if a disk is lost meanwhile. A member that has missed the agreement finds its ID among the founders
 * that the others report.
 */
public final class ClusterSearch {
    public static final long PAUSE_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSearch.class);

    private final MemberOptions options;
    private final MemberDependencies dependencies;
    private final Map<String, String> listed;
    private final MembershipFiles files;
    private final PeerSurvey survey;
    private final WaitLog log;

    private volatile PeerState state;
    private volatile String waitingFor = "asking the listed members";
    private CompletableFuture<String> admission = CompletableFuture.completedFuture("");

    ClusterSearch(MemberOptions options, MemberDependencies dependencies) throws IOException, BootException {
        this.options = options;
        this.dependencies = dependencies;
        listed = options.listedUrls();
        if (!listed.containsKey(options.name())) {
            throw new BootException("--members does not list this member's --name, " + options.name());
        }
        files = new MembershipFiles(options.directory(), dependencies.disk());
        survey = new PeerSurvey(
                ClusterLookup.transports(dependencies, "--members is set").requests(), options.inquiryTimeout());
        log = new WaitLog(
                dependencies.clock(),
                reason -> LOG.warn("this member has no data, and looks for its cluster: {}", reason));
        OptionalLong kept = files.newId(options.name());
        state = state(kept.isPresent() ? kept.getAsLong() : drawId(), 0);
    }

    /** Says what to do about a cluster that has no leader, and of which these members have their data. */
    static String lostQuorumAdvice(List<PeerState> survivors) {
        PeerState newest = Collections.max(
                survivors,
                Comparator.comparingLong(
                                (PeerState state) -> state.details().writes().revision())
                        .thenComparingLong(state -> state.details().logTerm())
                        .thenComparingLong(state -> state.details().logIndex())
                        .thenComparing(state -> state.self().name(), Comparator.reverseOrder()));
        return PeerSurvey.oneLine("If a majority of the members has lost its data, run 'touch "
                + newest.details().forceRequest() + "' on " + newest.self().name()
                + ", which has the newest data of the running members; writes that it has not received are lost");
    }

    /** Returns what this member reports to the others. Any thread. */
    public PeerState state() {
        return state;
    }

    /** Any thread. */
    public String waitingFor() {
        return waitingFor;
    }

    /** Runs the search to its end, and reports what it waits for after each round. */
    public ListedPlace await(BooleanSupplier closing, Consumer<String> progress) throws IOException, BootException {
        StartWaits waits = new StartWaits(dependencies.discovery(), closing);
        waits.awaitPorts();
        while (true) {
            Optional<ListedPlace> found = decide(waits.await(ask()));
            if (found.isPresent()) {
                return found.get();
            }
            progress.accept(waitingFor);
            waits.pause(PAUSE_MILLIS);
        }
    }

    public CompletableFuture<List<PeerSurvey.Answer>> ask() {
        return survey.ask(listed.values(), state.self().id());
    }

    /** Acts on the answers of {@link #ask}, and returns empty if another round is needed. */
    public Optional<ListedPlace> decide(List<PeerSurvey.Answer> answers) throws IOException, BootException {
        List<String> unknown = new ArrayList<>();
        List<PeerSurvey.Answer> known = new ArrayList<>();
        Iterator<String> names = listed.keySet().iterator();
        for (PeerSurvey.Answer answer : answers) {
            String name = names.next();
            if (name.equals(options.name()) && !answer.responded()) {
                // A member need not be able to reach its own URL.
                known.add(new PeerSurvey.Answer(answer.url(), Optional.of(state), true, ""));
            } else if (doubt(name, answer).isEmpty()) {
                known.add(answer);
            } else {
                unknown.add(name + " at " + answer.url() + ": " + doubt(name, answer));
            }
        }
        List<PeerState> running = known.stream()
                .flatMap(answer -> answer.state().stream())
                .filter(PeerState::hasData)
                .toList();
        if (!running.isEmpty()) {
            state = state(state.self().id(), 0);
            return join(running, known, answers);
        }
        return unknown.isEmpty()
                ? bootstrap(known)
                : waitFor("a cluster is bootstrapped only when all listed members report that they have no data; "
                        + String.join("; ", unknown));
    }

    /** An address may have passed to another member, or to another cluster. */
    private String doubt(String name, PeerSurvey.Answer answer) {
        PeerState other = answer.state().orElse(null);
        if (other == null) {
            return answer.failure();
        } else if (!other.self().name().equals(name)) {
            return "its name is " + Quoted.text(other.self().name());
        }
        return other.token().equals(state.token()) ? "" : "it has another --initial-cluster-token";
    }

    private Optional<ListedPlace> bootstrap(List<PeerSurvey.Answer> all) {
        Path setAside = options.directory().root().resolve(DataLayout.SET_ASIDE);
        if (dependencies.disk().exists(setAside)) {
            return waitFor("no listed member has data, but " + setAside
                    + " has. To go on with it, stop this member, rename it to " + DataLayout.MEMBER
                    + " and delete snap/" + DataLayout.DEPARTURE + " in it. To begin an empty cluster, delete it");
        }
        long id = state.self().id();
        List<ClusterMember> founders = all.stream()
                .map(answer -> {
                    ClusterMember member = answer.state().orElseThrow().self();
                    return new ClusterMember(member.id(), List.of(answer.url()), false, member.name(), List.of());
                })
                .sorted(Comparator.comparing(ClusterMember::id, Long::compareUnsigned))
                .toList();
        if (founders.stream().noneMatch(founder -> founder.id() == id)) {
            return waitFor("another process with this member's name answers at its listed URL");
        }
        long clusterId = MemberIds.listedCluster(founders);
        state = state(id, clusterId);
        List<String> dissenting = all.stream()
                .flatMap(answer -> answer.state().stream())
                .filter(other -> other.self().id() != id && other.clusterId() != clusterId)
                .map(other -> other.self().name())
                .toList();
        if (!dissenting.isEmpty()) {
            return waitFor("a new cluster lacks the consent of " + String.join(", ", dissenting)
                    + "; check that all members have the same --members, and can reach each other");
        }
        LOG.info("all listed members report that they have no data; bootstrapping a new cluster");
        return Optional.of(
                new ListedPlace(id, new RemoteCluster(clusterId, founders, Optional.empty()), true, List.of()));
    }

    private Optional<ListedPlace> join(
            List<PeerState> running, List<PeerSurvey.Answer> known, List<PeerSurvey.Answer> all)
            throws IOException, BootException {
        long id = state.self().id();
        PeerState best = Collections.max(
                running,
                Comparator.comparing((PeerState other) -> hasFounder(other, id))
                        .thenComparing(other -> other.member(id).isPresent())
                        .thenComparing(other -> hasMajority(other, running) && other.admits())
                        .thenComparing(PeerState::admits)
                        .thenComparing(PeerState::leads));
        // A force has chosen its history, unless those that it left behind have gone on.
        if (!hasMajority(best, running)
                && running.stream()
                        .anyMatch(other ->
                                best.contradicts(other) && (other.leader() != 0 || !best.hasLeftBehind(other)))) {
            return waitFor("the listed members belong to different clusters: "
                    + running.stream()
                            .map(other -> other.self().name() + " to one of "
                                    + other.members().size() + " with the ID " + MemberIds.hex(other.clusterId()))
                            .collect(Collectors.joining(", "))
                    + "; empty the data directories of the wrong one");
        }
        // An ID that has served comes back with an old copy of the disk.
        if (running.stream()
                .anyMatch(other -> other.removal() != Removal.NONE
                        || other.member(id)
                                .filter(self -> !self.clientUrls().isEmpty())
                                .isPresent())) {
            state = state(drawId(), 0);
            return waitFor("its earlier attempt to join has ended");
        }
        List<Fork> forks = best.details().forks();
        Optional<Version> version = checkedVersion(best);
        if (hasFounder(best, id)) {
            return Optional.of(
                    new ListedPlace(id, new RemoteCluster(best.clusterId(), best.founders(), version), true, forks));
        } else if (best.member(id).isPresent()) {
            return Optional.of(
                    new ListedPlace(id, new RemoteCluster(best.clusterId(), best.members(), version), false, forks));
        } else if (running.stream().allMatch(other -> other.leader() == 0)) {
            return waitFor(
                    "the cluster of " + PeerState.names(running) + " has no leader. " + lostQuorumAdvice(running));
        } else if (!namesQuorumOf(best, all)) {
            return waitFor("this member's --members does not name a quorum of the cluster of "
                    + best.self().name()
                    + ", so that may be another environment's; its voters are "
                    + voters(best).stream().map(ClusterMember::describe).collect(Collectors.joining(", ")));
        } else if (!admission.isDone()) {
            return waitFor(waitingFor);
        }
        String obstacle = admission.join();
        admission = survey.askToJoin(
                known.stream()
                        .filter(answer -> !best.contradicts(answer.state().orElseThrow()))
                        .toList(),
                state);
        return waitFor(obstacle.isEmpty() ? "it has asked to be added" : obstacle);
    }

    private boolean hasMajority(PeerState one, List<PeerState> running) {
        return 2 * running.stream().filter(other -> !one.contradicts(other)).count() > listed.size();
    }

    /** A voter is named if the list has its URL, or another one that leads to it. */
    private boolean namesQuorumOf(PeerState cluster, List<PeerSurvey.Answer> answers) {
        List<ClusterMember> voters = voters(cluster);
        long named = voters.stream()
                .filter(voter -> !Collections.disjoint(voter.peerUrls(), listed.values())
                        || answers.stream()
                                .flatMap(answer -> answer.state().stream())
                                .anyMatch(other -> other.runs(cluster.clusterId(), voter.id())))
                .count();
        return 2 * named > voters.size();
    }

    private static List<ClusterMember> voters(PeerState cluster) {
        return cluster.members().stream().filter(member -> !member.learner()).toList();
    }

    private static boolean hasFounder(PeerState other, long id) {
        return other.founders().stream().anyMatch(founder -> founder.id() == id);
    }

    private Optional<Version> checkedVersion(PeerState other) throws BootException {
        Optional<Version> version = Version.parse(other.clusterVersion());
        if (version.isPresent()
                && ClusterLookup.highest(options.requestedRelease()).below(version.get())) {
            throw new BootException(
                    "cannot join a cluster of version " + version.get() + "; raise or remove --compatibility-level");
        }
        return version;
    }

    private long drawId() throws IOException {
        long id = MemberIds.draw(dependencies.random());
        files.setNewId(id, options.name());
        return id;
    }

    private PeerState state(long id, long proposedClusterId) {
        return PeerState.empty(
                new ClusterMember(id, options.advertisePeerUrls(), true, options.name(), List.of()),
                options.initialClusterToken(),
                proposedClusterId);
    }

    private Optional<ListedPlace> waitFor(String reason) {
        waitingFor = reason;
        log.waitingFor(reason);
        return Optional.empty();
    }
}
