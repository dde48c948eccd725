package dev.quoin.server.admission;

import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.gocompat.admission.Silences;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.admission.View.Occasion;
import dev.quoin.server.bootstrap.StateChecks;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.WriteCounters;
import dev.quoin.server.service.MemberContext;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a running member's {@link PeerState} and its {@link View}, and holds what it remembers for them. Any thread. */
final class OwnState {
    private final MemberContext member;
    private final AuthStore auth;
    private final List<Fork> forks;
    private final List<ClusterMember> founders;
    private final Map<String, String> listed;
    private final PeerSurvey survey;
    private final long process;
    private final Silences silences;
    private final Map<Long, Duration> silent = new ConcurrentHashMap<>();
    private final Set<Fact> facts = ConcurrentHashMap.newKeySet();
    private volatile List<PeerState> apartFrom = List.of();
    private volatile List<ClusterMember> joining;
    private volatile long refusedBy;
    private volatile String otherLeader = "";

    /** Listing a large v2 directory is expensive, so that is done only until it has succeeded. */
    private volatile boolean hadV2Data;

    OwnState(MemberContext member, AuthStore auth, MembershipFiles files, boolean restored) throws IOException {
        this.member = member;
        this.auth = auth;
        founders = files.founders(member.clusterId());
        joining = files.joining();
        listed = member.options().listedUrls();
        survey = new PeerSurvey(member.peers(), member.options().inquiryTimeout());
        silences = new Silences(survey.timeout().multipliedBy(6));
        process = member.clock().nanos() ^ Long.reverse(member.clock().wallMillis());
        if (restored && mode() == Mode.LIST && files.forks().isEmpty()) {
            files.setForks(List.of(restoreFork()));
        }
        forks = files.forks();
        set(Fact.LEAVING, files.departure() != MembershipFiles.Departure.NONE);
    }

    /** Members that were restored as one cluster have one history. Copies that were each restored as a cluster of one do not. */
    private Fork restoreFork() {
        WriteCounters writes = writes();
        long checksum = member.keyValues().runningHash().liveHigh();
        boolean alone = member.membership().members().size() == 1;
        long id = alone ? member.dependencies().random().nextLong() : checksum + writes.revision();
        LogPosition end = member.loop().logEnd();
        return new Fork(id, member.id(), end.term(), end.index(), writes, checksum, List.of());
    }

    Mode mode() {
        return Mode.of(member.options(), member.dependencies());
    }

    PeerSurvey survey() {
        return survey;
    }

    boolean has(Fact fact) {
        return facts.contains(fact);
    }

    /** Returns whether that is a change. */
    boolean set(Fact fact, boolean holds) {
        return holds ? facts.add(fact) : facts.remove(fact);
    }

    /** Returns whether the member was still joining. */
    boolean endJoining() {
        boolean wasJoining = !joining.isEmpty();
        joining = List.of();
        return wasJoining;
    }

    void refusedBy(long sender) {
        refusedBy = sender;
    }

    void heardOtherLeader(String what) {
        otherLeader = what;
    }

    /** Keeps what a round has found, and forgets the events that it has judged. */
    void endRound(List<PeerState> stillApartFrom) {
        apartFrom = stillApartFrom;
        otherLeader = "";
    }

    /** Returns the state that this member reports to the member {@code asker}. */
    PeerState get(long asker) {
        return get(asker, member.membership().members());
    }

    private PeerState get(long asker, List<ClusterMember> members) {
        MemberOptions options = member.options();
        Membership membership = member.membership();
        LogPosition end = member.loop().logEnd();
        boolean learner = membership.learner(member.id());
        return new PeerState(
                new ClusterMember(member.id(), options.advertisePeerUrls(), learner, options.name(), List.of()),
                options.initialClusterToken(),
                has(Fact.ADMITS) && !learner ? PeerState.Phase.ADMITTING : PeerState.Phase.RUNNING,
                process,
                member.clusterId(),
                membership.clusterVersion(),
                member.loop().leader(),
                members,
                founders,
                membership.removal(asker),
                new PeerState.Details(
                        end.term(),
                        end.index(),
                        member.applied().get() >= end.index(),
                        has(Fact.CAUGHT_UP),
                        writes(),
                        forks,
                        listed,
                        options.directory().forceRequest().toAbsolutePath().toString(),
                        has(Fact.SERVED),
                        true));
    }

    WriteCounters writes() {
        V2Store tree = member.tree();
        hadV2Data = hadV2Data || StateChecks.holdsV2Data(tree);
        return new WriteCounters(member.keyValues().revision(), auth.state().revision(), hadV2Data ? tree.index() : 0);
    }

    /** Asks the listed members, the recorded ones, and the processes at more URLs. */
    CompletableFuture<List<Answer>> askAll(List<String> more) {
        Stream<String> recorded = member.membership().members().stream().flatMap(each -> each.peerUrls().stream());
        return survey.ask(
                Stream.of(listed.values().stream(), recorded, more.stream())
                        .flatMap(urls -> urls)
                        .toList(),
                member.id());
    }

    View view(Occasion occasion, List<Answer> answers, Set<Fact> more) {
        return view(occasion, member.membership().members(), answers, more, null);
    }

    /** Returns the view of a member whose cluster has these members. {@code more} are the facts that hold for this view only. */
    View view(
            Occasion occasion,
            List<ClusterMember> members,
            List<Answer> answers,
            Set<Fact> more,
            @Nullable PeerState newcomer) {
        Set<Fact> all = new HashSet<>(facts);
        all.addAll(more);
        if (member.dependencies().discovery().replaces()) {
            all.add(Fact.REPLACES);
        }
        View.Links links = new View.Links(
                ids(id -> id == member.id() || member.transport().activeSince(id) != 0),
                ids(id -> id != member.id() && member.transport().isReachedBy(id)),
                Map.copyOf(silent),
                member.membership()::removal);
        View.Memory memory = new View.Memory(all, apartFrom, joining, refusedBy, otherLeader);
        return new View(occasion, mode(), get(member.id(), members), answers, links, memory, newcomer);
    }

    private Set<Long> ids(LongPredicate wanted) {
        return Stream.concat(member.membership().members().stream(), joining.stream())
                .map(ClusterMember::id)
                .filter(wanted::test)
                .collect(Collectors.toSet());
    }

    /** Ends the silence of each member that a view hears, and counts that of the others. */
    void measureSilences(View view) {
        silent.keySet().removeIf(id -> view.own().member(id).isEmpty());
        for (ClusterMember other : view.own().members()) {
            if (view.hears(other)) {
                silences.answered(other.id());
                silent.remove(other.id());
            } else {
                silent.put(
                        other.id(), silences.silent(other.id(), member.clock().nanos()));
            }
        }
    }
}
